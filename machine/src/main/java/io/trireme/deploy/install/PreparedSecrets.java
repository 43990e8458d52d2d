package io.trireme.deploy.install;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.pem.Pem;
import io.trireme.api.text.Sha256;
import io.trireme.api.text.TextFiles;
import io.trireme.deploy.config.ConfigException;
import io.trireme.deploy.join.KubeconfigText;
import io.trireme.deploy.pki.CertificateAuthority;
import io.trireme.deploy.pki.CertificateAuthority.Subject;
import io.trireme.deploy.pki.PrivateFolder;
import io.trireme.deploy.pki.RecoveryKey;
import io.trireme.deploy.pki.SharedSecrets;
import io.trireme.deploy.pki.UserCertificate;
import io.trireme.node.agent.AgentAccess;
import io.trireme.node.agent.BootstrapToken;
import io.trireme.node.agent.CaHash;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

import javax.net.ssl.SSLContext;

/**
 * The servers' file from {@code trireme prepare}: the API's CA, and what else must be known before
 * a cluster exists. The first server creates all other keys. The file is one word, so that
 * templates need no quoting.
 *
 * @param files some of the {@link SharedSecrets}
 * @param workerToken for the first server to store; empty if the cluster is older than the file
 * @param foundingDeadline the end of the right to found a cluster; empty if it has none
 */
public record PreparedSecrets(
        SharedSecrets files,
        Optional<BootstrapToken> workerToken,
        Optional<Instant> foundingDeadline) {
    private static final String PREFIX = "trireme-secrets-1.";
    private static final int SIZE_MAX_BYTES = 1 << 20;

    private record Stored(
            SortedMap<String, String> files,
            Optional<String> workerToken,
            Optional<Instant> foundingDeadline) {}

    /** The secrets of a new cluster. */
    public static PreparedSecrets generate(Instant now) throws IOException {
        return inScratch(
                pki -> {
                    var _ = CertificateAuthority.openOrCreate(pki, "ca", now);
                    RecoveryKey.generate().write(RecoveryKey.file(pki));
                    return new PreparedSecrets(
                            SharedSecrets.readPresent(pki),
                            Optional.of(BootstrapToken.generate(new SecureRandom())),
                            Optional.empty());
                });
    }

    /** Secrets that join a server's cluster, and cannot found one. */
    public static PreparedSecrets ofServer(Path pkiDir) throws IOException {
        var files = new TreeMap<>(SharedSecrets.read(pkiDir).files());
        files.keySet().retainAll(Set.of("ca.crt", "ca.key"));
        return new PreparedSecrets(new SharedSecrets(files), Optional.empty(), Optional.empty());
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
        String text = TextFiles.decode(Files.readAllBytes(file)).replaceAll("[\\h\\v\\uFEFF]", "");
        if (!text.startsWith(PREFIX)) {
            throw new ConfigException(
                    file
                            + " is not a server.secrets from this release's `trireme prepare`; a token belongs in --token-file");
        }
        String[] parts = text.substring(PREFIX.length()).split("\\.", -1);
        if (parts.length != 2 || !Sha256.hex(parts[0]).equals(parts[1])) {
            throw new ConfigException(
                    file + " is incomplete or was changed; copy all of server.secrets again");
        }
        var stored =
                JsonMapper.shared()
                        .readValue(Base64.getUrlDecoder().decode(parts[0]), Stored.class);
        return new PreparedSecrets(
                new SharedSecrets(stored.files()),
                stored.workerToken().map(BootstrapToken::parse),
                stored.foundingDeadline());
    }

    public String text() {
        var stored =
                new Stored(files.files(), workerToken.map(BootstrapToken::text), foundingDeadline);
        String body =
                Base64.getUrlEncoder()
                        .withoutPadding()
                        .encodeToString(JsonMapper.shared().writeValueAsBytes(stored));
        return PREFIX + body + "." + Sha256.hex(body);
    }

    boolean canFound() {
        return workerToken.isPresent();
    }

    public PreparedSecrets withFoundingDeadline(Optional<Instant> deadline) {
        return new PreparedSecrets(files, workerToken, deadline);
    }

    /** Says why it is too late to found a cluster. The file still joins one. */
    Optional<String> findFoundingObstacle(Instant now) {
        return foundingDeadline
                .filter(now::isAfter)
                .map(
                        deadline ->
                                "the secrets file could create a cluster only until "
                                        + deadline.truncatedTo(ChronoUnit.SECONDS));
    }

    public CaHash caHash() throws IOException {
        return CaHash.of(Pem.certificates(ca()).getFirst());
    }

    /** An administrator's kubeconfig, which is valid for a year. */
    public String kubeconfig(URI server, Instant now) throws IOException {
        UserCertificate admin =
                inScratch(pki -> issueAdmin(pki, "kubernetes-admin", now, Duration.ofDays(365)));
        return new KubeconfigText(server.toString(), ca())
                .withCertificate(
                        "trireme-admin",
                        admin.certificate().getBytes(UTF_8),
                        admin.key().getBytes(UTF_8));
    }

    /** An administrator's credentials for one installation. */
    SSLContext adminTls(Instant now) throws IOException {
        return inScratch(
                pki -> {
                    // The margins let a machine with a wrong clock get as far as the check that
                    // says so.
                    UserCertificate admin =
                            issueAdmin(
                                    pki,
                                    "trireme-setup",
                                    now.minus(Duration.ofMinutes(30)),
                                    Duration.ofDays(1));
                    Path file =
                            Files.writeString(
                                    pki.resolve("admin.pem"), admin.certificate() + admin.key());
                    return AgentAccess.mutualTls(pki.resolve("ca.crt"), file, file);
                });
    }

    private UserCertificate issueAdmin(Path pki, String user, Instant from, Duration lifetime)
            throws IOException {
        files.write(pki);
        return UserCertificate.issue(pki, Subject.client(user, "system:masters"), from, lifetime);
    }

    private byte[] ca() {
        return files.files().get("ca.crt").getBytes(UTF_8);
    }

    private interface PkiWork<T> {
        T in(Path directory) throws IOException;
    }

    private static <T> T inScratch(PkiWork<T> work) throws IOException {
        Path directory = Files.createTempDirectory("trireme-pki-");
        try {
            return work.in(directory);
        } finally {
            PrivateFolder.delete(directory);
        }
    }
}
