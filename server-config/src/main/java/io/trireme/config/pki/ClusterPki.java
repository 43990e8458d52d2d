package io.trireme.config.pki;

import io.trireme.api.names.IpAddress;
import io.trireme.common.pem.Pem;
import io.trireme.config.ConfigException;
import io.trireme.config.ServerConfig;
import io.trireme.config.pki.CertificateAuthority.Subject;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The certificates of one cluster, in one folder. Everything is made once: what is there is kept,
 * so running it again for one more server or node adds only that.
 *
 * <p>The folder of a real server holds its own certificates and the {@code .crt} of the
 * authorities; the authorities' keys stay with the operator.
 */
public final class ClusterPki {
    /** Where each server is reached on its own machine; the operator's commands use these. */
    private static final List<String> LOOPBACK = List.of("localhost", "127.0.0.1", "::1");

    private static final List<String> SERVICE_NAMES =
            List.of(
                    "kubernetes",
                    "kubernetes.default",
                    "kubernetes.default.svc",
                    "kubernetes.default.svc.cluster.local");

    /** The name by which aggregated API servers know API servers. */
    public static final String FRONT_PROXY_CLIENT = "front-proxy-client";

    private static final String ETCD_CLIENT = "etcd-client";

    /** Has the role system:kubelet-api-admin, and no other right. */
    private static final String KUBELET_CLIENT = "kube-apiserver-kubelet-client";

    private static final String TOKEN_KEY = "sa.key";
    private static final String TOKEN_PUBLIC_KEYS = "sa.pub";

    /** Who may do all, at the API server and at the etcd doors. */
    private static final String OPERATORS = "system:masters";

    private final Path folder;
    private final CertificateAuthority ca;
    private final CertificateAuthority raftCa;
    private final CertificateAuthority etcdCa;
    private final CertificateAuthority frontProxyCa;
    private final Instant now;
    private final List<Issued> report = new ArrayList<>();

    private ClusterPki(Path folder, Instant now) throws IOException {
        this.folder = folder;
        this.now = now;
        this.ca = openCa("ca");
        this.raftCa = openCa("raft-ca");
        this.etcdCa = openCa("etcd-ca");
        this.frontProxyCa = openCa("front-proxy-ca");
    }

    private CertificateAuthority openCa(String name) throws IOException {
        Path file = folder.resolve(name + ".crt");
        var action = Files.exists(file) ? Issued.Action.KEPT : Issued.Action.CREATED;
        var opened = CertificateAuthority.openOrCreate(folder, name, now);
        report.add(Issued.of(file, action, opened.certificate()));
        return opened;
    }

    /** The CAs and certificates that this instance has created, renewed or kept, in order. */
    public List<Issued> report() {
        return List.copyOf(report);
    }

    public static ClusterPki openOrCreate(Path folder, Instant now) throws IOException {
        PrivateFolder.make(folder);
        var pki = new ClusterPki(folder, now);
        if (!Files.exists(RecoveryKey.file(folder))) {
            RecoveryKey.create(RecoveryKey.file(folder));
        }
        if (!Files.exists(EncryptionKey.file(folder))) {
            EncryptionKey.addAll(EncryptionKey.file(folder), List.of(EncryptionKey.generate()));
        }
        return pki;
    }

    /**
     * Issues all that one machine needs from the {@link SharedSecrets} in its pki-dir: the server's
     * certificates, and the operator's for the API and the etcd port. Never creates a CA.
     *
     * @param addresses the names and IP addresses at which others reach this server, and the first
     *     address of the Service range
     * @throws ConfigException if a shared secret is missing
     */
    public static void issueMachine(Path pkiDir, String name, List<String> addresses, Instant now)
            throws IOException {
        var _ = SharedSecrets.read(pkiDir);
        var pki = new ClusterPki(pkiDir, now);
        pki.issueServer(name, addresses);
        pki.issueAdmin();
        pki.issueEtcdClient();
    }

    /**
     * What a server shows to API clients, to its peers, to etcd's clients, to kubelets, and to
     * aggregated API servers; and the key that signs service account tokens, which is the same for
     * all servers.
     *
     * @param addresses where clients and peers on other machines reach it, and the first address of
     *     the Service range
     */
    public void issueServer(String name, List<String> addresses) throws IOException {
        issueServer(name, addresses, false);
    }

    /**
     * As {@link #issueServer(String, List)}; with {@code replaceNames}, earlier addresses are
     * dropped.
     */
    public void issueServer(String name, List<String> addresses, boolean replaceNames)
            throws IOException {
        makeTokenKey();
        var api =
                new Subject(
                        "kube-apiserver", List.of(), names(SERVICE_NAMES, addresses), true, false);
        List<String> memberNames = names(List.of(name), addresses);
        issue(ca, name + "-apiserver", api, replaceNames);
        issue(
                raftCa,
                name + "-raft",
                new Subject(name, List.of(), memberNames, true, true),
                replaceNames);
        issue(
                etcdCa,
                name + "-etcd",
                new Subject(name, List.of(), memberNames, true, false),
                replaceNames);
        issue(ca, name + "-kubelet-client", Subject.client(KUBELET_CLIENT), false);
        issue(frontProxyCa, name + "-front-proxy", Subject.client(FRONT_PROXY_CLIENT), false);
    }

    private void issue(
            CertificateAuthority issuer, String file, Subject subject, boolean replaceNames)
            throws IOException {
        report.add(
                replaceNames
                        ? issuer.issueExactly(folder, file, subject, now)
                        : issuer.issue(folder, file, subject, now));
    }

    /** The names in a server's API certificate that an operator added for the whole cluster. */
    public static List<String> addedNames(ServerConfig config) throws IOException {
        if (Files.notExists(config.apiCertificate())) {
            return List.of();
        }
        List<String> own =
                Stream.concat(
                                names(SERVICE_NAMES, config.certificateAddresses()).stream(),
                                Stream.of(config.name()))
                        .map(CertificateAuthority::canonical)
                        .toList();
        return Issued.read(config.apiCertificate()).names().stream()
                .filter(name -> !own.contains(name))
                .map(name -> IpAddress.find(name).map(IpAddress::canonical).orElse(name))
                .toList();
    }

    private static List<String> names(List<String> own, List<String> addresses) {
        return Stream.of(LOOPBACK, own, addresses).flatMap(List::stream).distinct().toList();
    }

    /** RSA, since verifiers outside the cluster know no other algorithm for sure. */
    private void makeTokenKey() throws IOException {
        Path key = folder.resolve(TOKEN_KEY);
        Path publicKeys = folder.resolve(TOKEN_PUBLIC_KEYS);
        if (Files.exists(key) && Files.exists(publicKeys)) {
            return;
        }
        // With another key in its place, the tokens of running pods would end at once.
        for (Path file : List.of(key, publicKeys)) {
            if (Files.exists(file)) {
                throw new ConfigException(
                        file.equals(key) ? missing(publicKeys, key) : missing(key, publicKeys));
            }
        }
        writeTokenKey(folder, CertificateAuthority.newRsaKeyPair());
    }

    /**
     * Gives a new, throw-away cluster P-256 keys for its tokens and its administrator, which are
     * much quicker to create than RSA keys.
     */
    public static void createWithoutRsa(Path folder, Instant now) throws IOException {
        PrivateFolder.make(folder);
        writeTokenKey(folder, CertificateAuthority.newKeyPair());
        var _ = openOrCreate(folder, now).ca.issue(folder, "admin", adminSubject(), now);
    }

    /** The administrator's name and group. */
    public static Subject adminSubject() {
        return Subject.client("kubernetes-admin", OPERATORS);
    }

    private static void writeTokenKey(Path folder, KeyPair pair) throws IOException {
        PemFiles.write(tokenPublicKeys(folder), Pem.text(pair.getPublic()), false);
        PemFiles.write(tokenKey(folder), Pem.text(pair.getPrivate()), true);
    }

    private static String missing(Path missing, Path there) {
        return missing
                + " is missing while "
                + there.getFileName()
                + " exists; restore it, or delete both to generate a new key, which"
                + " invalidates all service account tokens";
    }

    /** Where the key that signs service account tokens is in a folder; nothing is looked at. */
    public static Path tokenKey(Path folder) {
        return folder.resolve(TOKEN_KEY);
    }

    /** Where the public keys are that verify service account tokens; nothing is looked at. */
    public static Path tokenPublicKeys(Path folder) {
        return folder.resolve(TOKEN_PUBLIC_KEYS);
    }

    /**
     * The operator's certificate for the etcd doors, of the organization that may read and write
     * the whole store there, whatever users and roles say.
     */
    public ClientFiles issueEtcdClient() throws IOException {
        issue(etcdCa, ETCD_CLIENT, Subject.client("operator", OPERATORS), false);
        return etcdClient(folder);
    }

    /** Where the certificate of etcd's clients is in a folder; nothing is looked at. */
    public static ClientFiles etcdClient(Path folder) {
        return clientFiles(folder, "etcd-ca", ETCD_CLIENT);
    }

    /**
     * The operator's own certificate, of the group system:masters. It goes into kubeconfigs, and
     * the fabric8 client takes every key of a kubeconfig for RSA.
     */
    public ClientFiles issueAdmin() throws IOException {
        report.add(ca.issueRsa(folder, "admin", adminSubject(), now));
        return admin(folder);
    }

    /** Where the operator's certificate is in a folder; nothing is looked at. */
    public static ClientFiles admin(Path folder) {
        return clientFiles(folder, "ca", "admin");
    }

    private static ClientFiles clientFiles(Path folder, String authority, String file) {
        return new ClientFiles(
                folder.resolve(authority + ".crt"),
                folder.resolve(file + ".crt"),
                folder.resolve(file + ".key"));
    }

    public ClientFiles issueNode(String nodeName) throws IOException {
        return issueClient(
                "node-" + nodeName, Subject.client("system:node:" + nodeName, "system:nodes"));
    }

    private ClientFiles issueClient(String file, Subject subject) throws IOException {
        issue(ca, file, subject, false);
        return clientFiles(folder, "ca", file);
    }

    /** What a client needs. */
    public record ClientFiles(Path ca, Path certificate, Path key) {
        /**
         * Looks whether all are there.
         *
         * @param advice what to do if one is missing
         * @throws ConfigException naming the file
         */
        public ClientFiles require(String advice) {
            for (Path needed : List.of(ca, certificate, key)) {
                if (!Files.isReadable(needed)) {
                    throw new ConfigException(
                            needed
                                    + (Files.exists(needed)
                                            ? " cannot be read by this user"
                                            : " is missing; " + advice));
                }
            }
            return this;
        }
    }
}
