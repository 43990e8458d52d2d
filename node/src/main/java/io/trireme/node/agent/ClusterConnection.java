package io.trireme.node.agent;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.trireme.api.nodeclaim.NodeClaim;
import io.trireme.api.pem.Pem;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiTransport;
import io.trireme.node.task.Deadline;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.URI;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/** The node's authenticated connection to its cluster. It joins first if the node has not yet. */
final class ClusterConnection implements AutoCloseable {
    static final String USER_AGENT = "kubelet/trireme-agent";

    private static final Logger log = LoggerFactory.getLogger(ClusterConnection.class);
    static final String CA_FILE = "ca.crt";

    /** After this time a renewal starts over, and notices if the certificate has expired. */
    private static final Duration RENEWAL_TIMEOUT = Duration.ofMinutes(15);

    private final JoinConfig config;
    private final NodeCertificate certificate;
    private final boolean besideKubelet;
    private final DataDirectory directory;
    private final InstantSource clock;
    private final ApiServers servers;
    private final List<X509Certificate> cas;
    private final ApiBalancer balancer;
    private final CertificateRotation rotation;

    private ClusterConnection(
            AgentConfig agent, DataDirectory directory, InstantSource clock, RandomGenerator random)
            throws IOException, InterruptedException {
        this.config = agent.join();
        this.certificate = NodeCertificate.client(agent.nodeName());
        this.directory = directory;
        this.clock = clock;
        this.besideKubelet = !agent.runs(AgentConfig.Part.KUBELET);
        this.rotation = new CertificateRotation(certificate, directory, clock, random);
        this.servers = ApiServers.load(config.servers(), directory, random);
        var deadline = Deadline.in(config.timeout());
        Optional<Credential> stored = findStored();
        // Before any connection, so that a missing or malformed token is reported at once.
        Optional<BootstrapToken> token =
                isValid(stored) ? Optional.empty() : Optional.of(requireToken(stored));
        this.cas = requireCas(deadline);
        Credential credential =
                token.isEmpty() ? stored.get() : join(token.get(), stored, deadline);
        this.balancer =
                ApiBalancer.open(
                        servers::candidates, connector(credential), ApiBalancer.Timing.DEFAULT);
        rotation.start(
                Optional.of(credential), this::renew, next -> balancer.reconnect(connector(next)));
    }

    /**
     * Returns at once if the data directory holds a valid client certificate.
     *
     * @throws AgentConfigException if the token, the CA hash or the data directory is wrong
     * @throws IOException if the join does not finish within its timeout
     */
    static ClusterConnection open(
            AgentConfig config,
            DataDirectory directory,
            InstantSource clock,
            RandomGenerator random)
            throws IOException, InterruptedException {
        return new ClusterConnection(config, directory, clock, random);
    }

    ApiClient client() {
        return new ApiClient(balancer).withUserAgent(USER_AGENT);
    }

    ApiServers servers() {
        return servers;
    }

    byte[] caPem() {
        return PemText.certificates(cas).getBytes(US_ASCII);
    }

    private Optional<Credential> findStored() throws IOException {
        var stored = directory.find(certificate.fileName(), Credential::parse);
        if (stored.isPresent() && !certificate.matches(stored.get().certificate())) {
            throw new AgentConfigException(
                    "%s belongs to %s, not to node %s; correct --node-name or use another --data-dir"
                            .formatted(
                                    directory.path(certificate.fileName()),
                                    stored.get().certificate().getSubjectX500Principal(),
                                    certificate.nodeName()));
        }
        return stored;
    }

    private boolean isValid(Optional<Credential> credential) {
        return credential.isPresent()
                && !credential.get().isExpired(clock.instant())
                && !rotation.isRevoked(credential);
    }

    private BootstrapToken requireToken(Optional<Credential> previous) throws IOException {
        String why =
                rotation.isRevoked(previous)
                        ? "the node's client certificate is revoked"
                        : previous.map(
                                        one ->
                                                "the node's client certificate expired at "
                                                        + one.notAfter())
                                .orElse("this node has not joined a cluster yet");
        return config.token()
                .find()
                .orElseThrow(
                        () ->
                                new AgentConfigException(
                                        why
                                                + "; pass a bootstrap token with --token or --token-file"));
    }

    private List<X509Certificate> requireCas(Deadline deadline)
            throws IOException, InterruptedException {
        Optional<CaHash> pin = config.caHash();
        var stored = directory.find(CA_FILE, Pem::certificates);
        if (stored.isPresent()) {
            if (pin.isPresent()
                    && stored.get().stream().map(CaHash::of).noneMatch(pin.get()::equals)) {
                throw new AgentConfigException(
                        "the CA hash %s does not match %s; to join another cluster, use an empty --data-dir"
                                .formatted(pin.get(), directory.path(CA_FILE)));
            }
            return stored.get();
        }
        if (pin.isEmpty()) {
            throw new AgentConfigException("--ca-hash is required to join a cluster");
        }
        var fetched =
                List.of(
                        Retries.until(
                                deadline,
                                "reach an API server",
                                () -> CaDiscovery.fetch(config.servers(), pin.get())));
        directory.write(CA_FILE, PemText.certificates(fetched).getBytes(US_ASCII));
        return fetched;
    }

    private Credential join(BootstrapToken token, Optional<Credential> previous, Deadline deadline)
            throws IOException, InterruptedException {
        Credential issued = bootstrap(token, previous, deadline);
        directory.write(certificate.fileName(), issued.pem());
        log.atInfo()
                .addKeyValue("node", certificate.nodeName())
                .addKeyValue("notAfter", issued.notAfter())
                .log("joined the cluster");
        return issued;
    }

    private Credential renew(Optional<Credential> current)
            throws IOException, InterruptedException {
        var deadline = Deadline.in(RENEWAL_TIMEOUT);
        return isValid(current)
                ? CertificateRequests.obtain(client(), certificate, deadline)
                : bootstrap(requireToken(current), current, deadline);
    }

    private Credential bootstrap(
            BootstrapToken token, Optional<Credential> previous, Deadline deadline)
            throws IOException, InterruptedException {
        return TlsBootstrap.run(
                certificate,
                token,
                servers,
                cas,
                deadline,
                request -> {
                    var annotations = new TreeMap<String, String>();
                    previous.ifPresent(old -> annotations.putAll(old.proofFor(request)));
                    if (besideKubelet) {
                        annotations.put(NodeClaim.SHARED_ANNOTATION, "true");
                    }
                    return annotations;
                });
    }

    private Function<URI, ApiTransport> connector(Credential credential) {
        return ApiBalancer.over(ApiTls.context(_ -> cas, Optional.of(credential)))
                .andThen(
                        transport ->
                                new RevocationDetector(
                                        transport,
                                        revoked -> rotation.setRevoked(credential, revoked)));
    }

    @Override
    public void close() {
        rotation.close();
        balancer.close();
    }
}
