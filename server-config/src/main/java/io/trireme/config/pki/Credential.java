package io.trireme.config.pki;

import io.trireme.common.pem.Pem;
import io.trireme.config.ConfigException;
import io.trireme.config.ServerConfig;

import java.io.IOException;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.regex.Pattern;

/**
 * A certificate chain with its key, and the CAs that its holder trusts.
 *
 * @param chain the leaf first
 */
public record Credential(List<X509Certificate> chain, PrivateKey key, List<X509Certificate> cas) {
    private static final Pattern UNFINISHED_BLOCK =
            Pattern.compile("(?s)-----BEGIN(?!.*-----END [A-Z ]+-----)");

    /**
     * Reads the files without validating them against each other.
     *
     * @throws ConfigException if a file is incomplete or does not hold what it should
     */
    public static Credential read(ServerConfig.Shown files) throws IOException {
        return new Credential(
                readComplete(files.certificate()),
                PemFiles.readPrivateKey(files.key()),
                readComplete(files.authority()));
    }

    /** A bundle that is still being copied may begin with a whole certificate. */
    static List<X509Certificate> readComplete(Path file) throws IOException {
        if (UNFINISHED_BLOCK.matcher(Pem.readText(file)).find()) {
            throw new ConfigException(file + " ends in the middle of a certificate");
        }
        return PemFiles.readCertificates(file);
    }

    /**
     * Requires that this can take over from the credential in use.
     *
     * @throws ConfigException with the reason
     */
    public void requireReplaces(Credential old, Instant now) {
        X509Certificate leaf = chain.getFirst();
        if (!PemFiles.belongTogether(leaf, key)) {
            throw new ConfigException("the key does not belong to the certificate");
        }
        Instant start = leaf.getNotBefore().toInstant();
        Instant end = leaf.getNotAfter().toInstant();
        if (now.isBefore(start) || !now.isBefore(end)) {
            throw new ConfigException("the certificate is valid only from " + start + " to " + end);
        }
        // A serving certificate may come from an outside CA, but must not change to one by mistake.
        if (old.isSignedByCa() && !isSignedByCa()) {
            throw new ConfigException("the certificate was not signed by a CA of the bundle");
        }
    }

    /** Whether the chain leads to one of the CAs. */
    public boolean isSignedByCa() {
        return chain.stream()
                .anyMatch(
                        link -> cas.stream().anyMatch(ca -> CertificateCheck.isSignedBy(link, ca)));
    }

    /** Never the key. */
    @Override
    public String toString() {
        return chain.getFirst().getSubjectX500Principal().getName();
    }
}
