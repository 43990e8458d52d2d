package io.trireme.node.agent;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.pem.ClusterTrust;
import io.trireme.common.pem.Pem;
import io.trireme.node.task.Deadline;

import java.io.IOException;
import java.net.URI;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The cluster's CAs in the agent's data directory. The CAs that a rotation has dropped are kept in
 * a second file. They verify nothing, but {@code --ca-hash} may still name one.
 */
final class TrustStore {
    static final String CA_FILE = "ca.crt";
    private static final String RETIRED_FILE = "retired-ca.crt";
    private static final int RETIRED_MAX = 100;

    private final DataDirectory directory;
    private volatile List<X509Certificate> cas;
    private volatile List<X509Certificate> retired;
    private volatile List<X509Certificate> signer = List.of();

    private TrustStore(DataDirectory directory, List<X509Certificate> cas) throws IOException {
        this.directory = directory;
        this.cas = cas;
        this.retired = directory.find(RETIRED_FILE, Pem::certificates).orElse(List.of());
    }

    /**
     * Reads the CAs, or fetches the pinned one if the node has not joined yet.
     *
     * @throws AgentConfigException if the CA hash is missing, or is that of another cluster
     */
    static TrustStore open(JoinConfig config, DataDirectory directory, Deadline deadline)
            throws IOException, InterruptedException {
        var stored = directory.find(CA_FILE, Pem::certificates);
        if (stored.isPresent()) {
            var store = new TrustStore(directory, stored.get());
            if (config.caHash().isPresent()) {
                store.requirePin(config.caHash().get(), config.servers());
            }
            return store;
        }
        CaHash pin =
                config.caHash()
                        .orElseThrow(() ->
                                new AgentConfigException(
                                        "--ca-hash is required to join a cluster"));
        var fetched =
                List.of(
                        Retries.until(
                                deadline,
                                "reach an API server",
                                () -> CaDiscovery.fetch(config.servers(), pin)));
        directory.write(CA_FILE, pem(fetched));
        return new TrustStore(directory, fetched);
    }

    /** A node that was off during a rotation may be started with the hash of the new CA. */
    private void requirePin(CaHash pin, List<URI> servers) throws IOException {
        if (Stream.concat(cas.stream(), retired.stream()).map(CaHash::of).anyMatch(pin::equals)) {
            return;
        }
        X509Certificate successor =
                CaDiscovery.findSuccessor(servers, pin, cas)
                        .orElseThrow(() ->
                                new AgentConfigException(
                                        "the CA hash %s does not match %s; to join another cluster, use an empty --data-dir"
                                                .formatted(pin, directory.path(CA_FILE))));
        replace(Stream.concat(cas.stream(), Stream.of(successor)).toList());
    }

    List<X509Certificate> cas() {
        return cas;
    }

    /**
     * Stores what the servers publish. Only one thread may call it.
     *
     * @throws IllegalArgumentException if a certificate cannot be read; nothing is changed then
     */
    void follow(ClusterTrust trust) throws IOException {
        List<X509Certificate> nextSigner =
                trust.signer().isEmpty()
                        ? List.of()
                        : Pem.certificates(trust.signer().getBytes(UTF_8));
        replace(Pem.certificates(trust.cas().getBytes(UTF_8)));
        signer = nextSigner;
    }

    /** The dropped CAs are written first, so that the pin is in one of the files at any time. */
    private void replace(List<X509Certificate> next) throws IOException {
        if (next.equals(cas)) {
            return;
        }
        var kept = Stream.concat(next.stream(), retired.stream()).map(CaHash::of).toList();
        var all = new ArrayList<>(retired);
        cas.stream().filter(ca -> !kept.contains(CaHash.of(ca))).forEach(all::add);
        if (!all.equals(retired)) {
            while (all.size() > RETIRED_MAX) {
                all.remove(1); // The first is the one that the node joined with.
            }
            directory.write(RETIRED_FILE, pem(all));
            retired = List.copyOf(all);
        }
        directory.write(CA_FILE, pem(next));
        cas = next;
    }

    /** Whether the servers no longer accept a certificate, because its CA was dropped. */
    boolean isDropped(Credential credential) {
        return isFrom(credential, retired) && !isFrom(credential, cas);
    }

    /** Whether a certificate is from an earlier CA of the cluster than the one that signs now. */
    boolean isOutdated(Credential credential) {
        List<X509Certificate> current = signer;
        return isDropped(credential)
                || (!current.isEmpty() && !isFrom(credential, current) && isFrom(credential, cas));
    }

    /**
     * The chain counts up to the first known CA: a cross certificate leads on to an earlier one.
     */
    private boolean isFrom(Credential credential, List<X509Certificate> issuers) {
        return credential.chain().stream()
                .filter(link ->
                        ClusterTrust.isSignedBy(link, cas)
                                || ClusterTrust.isSignedBy(link, retired))
                .limit(1)
                .anyMatch(link -> ClusterTrust.isSignedBy(link, issuers));
    }

    private static byte[] pem(List<X509Certificate> certificates) {
        return Pem.text(certificates).getBytes(UTF_8);
    }
}
