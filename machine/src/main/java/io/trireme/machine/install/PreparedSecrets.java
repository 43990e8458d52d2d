package io.trireme.machine.install;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.text.Sha256;
import io.trireme.common.pem.Pem;
import io.trireme.common.text.TextFiles;
import io.trireme.config.ConfigException;
import io.trireme.config.pki.BootstrapPki;
import io.trireme.config.pki.CertificateAuthority.Subject;
import io.trireme.config.pki.PrivateFolder;
import io.trireme.config.pki.SharedSecrets;
import io.trireme.config.pki.UserCertificate;
import io.trireme.node.agent.AgentAccess;
import io.trireme.node.agent.BootstrapToken;
import io.trireme.node.agent.CaHash;

import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

import javax.net.ssl.SSLContext;

/**
 * The servers' file from {@code trireme prepare}. It may stay in a machine's user data, so its only
 * credential expires, and the first server creates the lasting keys. The file is one word, so that
 * templates need no quoting.
 *
 * @param files the CA that verifies the servers, with its key if it is a {@link BootstrapPki}'s
 * @param workerToken for the first server to store; empty if the cluster is older than the file
 * @param foundingDeadline the end of the right to found a cluster; empty if it has none
 * @param setup empty in a file of 0.4.0, whose {@code files} are the cluster's own keys
 */
public record PreparedSecrets(
        SharedSecrets files,
        Optional<BootstrapToken> workerToken,
        Optional<Instant> foundingDeadline,
        Optional<Setup> setup) {
    private static final String PREFIX = "trireme-secrets-2.";
    private static final String PREFIX_WITH_KEYS = "trireme-secrets-1.";
    private static final int SIZE_MAX_BYTES = 1 << 20;
    private static final Subject SETUP_USER = Subject.client("trireme-setup", "system:masters");

    /** The certificate expires with its CA in any case. */
    private static final Duration UNLIMITED = Duration.ofDays(36_500);

    /**
     * The administrator as whom a server joins.
     *
     * @param clientCa its issuer, for a new cluster to trust; empty if the cluster's CA issued it
     */
    public record Setup(UserCertificate admin, Optional<String> clientCa) {}

    private record Stored(
            SortedMap<String, String> files,
            Optional<String> workerToken,
            Optional<Instant> foundingDeadline,
            Optional<Setup> setup) {}

    /**
     * The secrets of a new cluster.
     *
     * @param lifetime empty for no expiry
     */
    public static PreparedSecrets generate(
            BootstrapPki pki, Instant now, Optional<Duration> lifetime) throws IOException {
        return new PreparedSecrets(
                pki.bootstrapCa(),
                Optional.of(BootstrapToken.generate(new SecureRandom())),
                lifetime.map(now::plus),
                Optional.of(
                        new Setup(
                                pki.issue(SETUP_USER, lifetime.orElse(UNLIMITED)),
                                Optional.of(pki.clientCa()))));
    }

    /** Secrets that join a server's cluster, and cannot found one. */
    public static PreparedSecrets ofServer(Path pkiDir, Instant now, Optional<Duration> lifetime)
            throws IOException {
        var files = new TreeMap<>(SharedSecrets.read(pkiDir).files());
        files.keySet().retainAll(Set.of("ca.crt"));
        var admin = UserCertificate.issue(pkiDir, SETUP_USER, now, lifetime.orElse(UNLIMITED));
        return new PreparedSecrets(
                new SharedSecrets(files),
                Optional.empty(),
                Optional.empty(),
                Optional.of(new Setup(admin, Optional.empty())));
    }

    /** Ignores white space. No error quotes the file. */
    public static PreparedSecrets read(Path file) throws IOException {
        if (!Files.isRegularFile(file) || Files.size(file) > SIZE_MAX_BYTES) {
            throw new ConfigException(
                    "the secrets file "
                            + file
                            + (Files.exists(file)
                                    ? " is not a file of at most 1 MiB"
                                    : " does not exist"));
        }
        String text = TextFiles.read(file).replaceAll("[\\h\\v]", "");
        if (!text.startsWith(PREFIX) && !text.startsWith(PREFIX_WITH_KEYS)) {
            throw new ConfigException(
                    file
                            + " is not a server.secrets from this release's `trireme prepare`; a token belongs in --token-file");
        }
        String[] parts = text.split("\\.", -1);
        if (parts.length != 3 || !Sha256.hex(parts[1]).equals(parts[2])) {
            throw new ConfigException(
                    file + " is incomplete or was changed; copy all of server.secrets again");
        }
        var stored =
                JsonMapper.shared()
                        .readValue(Base64.getUrlDecoder().decode(parts[1]), Stored.class);
        return new PreparedSecrets(
                new SharedSecrets(stored.files()),
                stored.workerToken().map(BootstrapToken::parse),
                stored.foundingDeadline(),
                stored.setup());
    }

    /**
     * The text that was read, because {@link EmptyServerChallenge} of any release uses it as a key.
     */
    public String text() {
        ObjectNode stored =
                JsonMapper.shared()
                        .valueToTree(
                                new Stored(
                                        files.files(),
                                        workerToken.map(BootstrapToken::text),
                                        foundingDeadline,
                                        setup));
        if (holdsClusterKeys()) {
            stored.remove("setup");
        }
        String body =
                Base64.getUrlEncoder()
                        .withoutPadding()
                        .encodeToString(JsonMapper.shared().writeValueAsBytes(stored));
        return (holdsClusterKeys() ? PREFIX_WITH_KEYS : PREFIX) + body + "." + Sha256.hex(body);
    }

    boolean holdsClusterKeys() {
        return setup.isEmpty();
    }

    boolean canFound() {
        return workerToken.isPresent();
    }

    /** Says why it is too late to found a cluster. */
    Optional<String> findFoundingObstacle(Instant now) {
        return foundingDeadline
                .filter(now::isAfter)
                .map(deadline ->
                        "the secrets file could create a cluster only until "
                                + deadline.truncatedTo(ChronoUnit.SECONDS));
    }

    /** The time from which the cluster rejects the file. */
    Optional<Instant> findExpiry() {
        return setup.map(one ->
                Pem.certificates(one.admin().certificate().getBytes(UTF_8))
                        .getFirst()
                        .getNotAfter()
                        .toInstant());
    }

    public CaHash caHash() {
        return CaHash.of(cas().getFirst());
    }

    List<X509Certificate> cas() {
        return Pem.certificates(ca());
    }

    /** The PEM of the CAs that verify the servers. */
    public byte[] ca() {
        return files.files().get("ca.crt").getBytes(UTF_8);
    }

    /** Writes the API's CA of a new cluster. */
    public void createCa(Path pkiDir, Instant now) throws IOException {
        if (holdsClusterKeys()) {
            files.write(pkiDir);
        } else {
            BootstrapPki.createCa(pkiDir, files, setup.flatMap(Setup::clientCa).orElseThrow(), now);
        }
    }

    /** An administrator's credentials for one installation. */
    public SSLContext adminTls(Instant now) throws IOException {
        Path pki = Files.createTempDirectory("trireme-pki-");
        try {
            files.write(pki);
            // The margins let a machine with a wrong clock get as far as the check that says so.
            UserCertificate admin =
                    setup.isPresent()
                            ? setup.get().admin()
                            : UserCertificate.issue(
                                    pki,
                                    SETUP_USER,
                                    now.minus(Duration.ofMinutes(30)),
                                    Duration.ofDays(1));
            Path file =
                    Files.writeString(pki.resolve("admin.pem"), admin.certificate() + admin.key());
            return AgentAccess.mutualTls(pki.resolve("ca.crt"), file, file);
        } finally {
            PrivateFolder.delete(pki);
        }
    }
}
