package io.trireme.config.pki;

import io.trireme.common.pem.Pem;
import io.trireme.config.pki.CertificateAuthority.Subject;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;

/**
 * The two CAs that exist before their cluster does (docs/decisions/installation.md).
 *
 * <p>The bootstrap CA cross-signs the CA that the first server creates, so that earlier files can
 * verify the servers. The cluster never trusts it. The cluster does trust the client CA, whose key
 * is never written, so it has signed only the certificates that this object issues.
 */
public final class BootstrapPki {
    private final CertificateAuthority bootstrapCa;
    private final CertificateAuthority clientCa;
    private final Instant now;

    private BootstrapPki(
            CertificateAuthority bootstrapCa, CertificateAuthority clientCa, Instant now) {
        this.bootstrapCa = bootstrapCa;
        this.clientCa = clientCa;
        this.now = now;
    }

    public static BootstrapPki generate(Instant now) {
        return new BootstrapPki(
                CertificateAuthority.create("trireme-bootstrap-ca", now),
                CertificateAuthority.create("trireme-prepared-client-ca", now),
                now);
    }

    /** The bootstrap CA's certificate and key. */
    public SharedSecrets bootstrapCa() {
        return new SharedSecrets(
                new TreeMap<>(
                        Map.of(
                                "ca.crt", Pem.text(bootstrapCa.certificate()),
                                "ca.key", bootstrapCa.keyText())));
    }

    /** The PEM of the client CA's certificate. */
    public String clientCa() {
        return Pem.text(clientCa.certificate());
    }

    /** Issues a certificate that is valid at once on a server whose clock is somewhat behind. */
    public UserCertificate issue(Subject user, Duration lifetime) throws IOException {
        return UserCertificate.issue(
                clientCa,
                user,
                CertificateAuthority.newRsaKeyPair(),
                now.minus(Duration.ofMinutes(30)),
                now.plus(lifetime));
    }

    /**
     * Writes a new CA for the API into a pki-dir that no server has used.
     *
     * @param bootstrapCa from {@link #bootstrapCa}; its key is not written
     * @param clientCa from {@link #clientCa}
     */
    public static void createCa(
            Path pkiDir, SharedSecrets bootstrapCa, String clientCa, Instant now)
            throws IOException {
        var bootstrap =
                CertificateAuthority.parse(
                        bootstrapCa.files().get("ca.crt"), bootstrapCa.files().get("ca.key"));
        var ca = bootstrap.successor("trireme-ca", now);
        PrivateFolder.make(pkiDir);
        // Servers present the bootstrap CA too, because a worker's token has only its hash.
        PemFiles.write(
                pkiDir.resolve("ca.key"), ca.keyText() + Pem.text(bootstrap.certificate()), true);
        PemFiles.write(pkiDir.resolve("ca.crt"), Pem.text(ca.certificate()) + clientCa, false);
    }
}
