package io.trireme.config.pki;

import io.trireme.config.CommandHint;
import io.trireme.config.ConfigException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Instant;

/** Looks at certificate files before anything is opened, so that a wrong one is named as such. */
public final class CertificateCheck {
    private CertificateCheck() {}

    /**
     * Requires an authority, and a certificate with its key that is valid now and, if it names that
     * authority as its issuer, is signed by it.
     *
     * @throws ConfigException naming the file and what is wrong with it
     */
    public static void require(Path ca, Path certificate, Path key, Instant now)
            throws IOException {
        var authority = readCertificate(ca);
        var shown = readCertificate(certificate);
        requireReadable(key, "private key");
        if (!PemFiles.belongTogether(shown, PemFiles.readPrivateKey(key))) {
            throw new ConfigException(key + " is not the key of " + certificate);
        }
        Instant end = shown.getNotAfter().toInstant();
        if (!end.isAfter(now)) {
            if (!authority.getNotAfter().toInstant().isAfter(now)) {
                // Not a ConfigException: systemd must retry, since NTP may soon correct the clock.
                throw new IOException(
                        "the clock reads %s, and the CA %s expired at %s; correct the clock, or see docs/tasks/certificates.md"
                                .formatted(now, ca, authority.getNotAfter().toInstant()));
            }
            throw new ConfigException(
                    "the certificate "
                            + certificate
                            + " expired at "
                            + end
                            + ", and the clock reads "
                            + now
                            + "; issue a new one with: "
                            + CommandHint.of("pki"));
        }
        if (shown.getIssuerX500Principal().equals(authority.getSubjectX500Principal())
                && !isSignedBy(shown, authority)) {
            throw new ConfigException(
                    "the certificate "
                            + certificate
                            + " was not signed by the CA "
                            + ca
                            + ", but by another CA with the same name; the files belong to different clusters");
        }
    }

    private static X509Certificate readCertificate(Path file) throws IOException {
        requireReadable(file, "certificate");
        return PemFiles.readCertificate(file);
    }

    private static void requireReadable(Path file, String what) {
        if (!Files.exists(file)) {
            throw new ConfigException("the " + what + " file " + file + " is missing");
        }
        if (!Files.isReadable(file) || Files.isDirectory(file)) {
            throw new ConfigException("the " + what + " file " + file + " cannot be read");
        }
    }

    static boolean isSignedBy(X509Certificate certificate, X509Certificate authority) {
        try {
            certificate.verify(authority.getPublicKey());
            return true;
        } catch (GeneralSecurityException _) {
            return false;
        }
    }
}
