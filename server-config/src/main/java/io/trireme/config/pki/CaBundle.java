package io.trireme.config.pki;

import io.trireme.api.pem.ClusterTrust;
import io.trireme.common.pem.Pem;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The content of {@code ca.crt}, and what {@code ca.key} says about it.
 *
 * @param signer the CA whose key this server has
 * @param rotated whether the signer has replaced another CA, which may be a bootstrap CA
 * @param awaitsFinish whether the signer's predecessor is still trusted
 */
public record CaBundle(
        String pem,
        List<X509Certificate> cas,
        Optional<X509Certificate> signer,
        boolean rotated,
        boolean awaitsFinish) {
    /**
     * @throws ConfigException if a file is damaged, or the signer has expired
     */
    public static CaBundle read(Path pkiDir, Instant now) throws IOException {
        var files = CertificateFiles.of(pkiDir, "ca");
        String pem = Pem.readText(files.certificate());
        List<X509Certificate> cas = Credential.readComplete(files.certificate());
        if (!files.exist()) {
            return new CaBundle(pem, cas, Optional.empty(), false, false);
        }
        var signer = CertificateAuthority.open(files.certificate(), files.key(), now);
        List<X509Certificate> cross = signer.crossCertificate();
        return new CaBundle(
                pem,
                cas,
                Optional.of(signer.certificate()),
                !cross.isEmpty(),
                cross.stream().anyMatch(one -> ClusterTrust.isSignedBy(one, cas)));
    }

    /** As the component, also if the CA has expired; false without its key. */
    public static boolean awaitsFinish(Path pkiDir) throws IOException {
        var files = CertificateFiles.of(pkiDir, "ca");
        return files.exist()
                && Files.isReadable(files.key())
                && read(pkiDir, Instant.EPOCH).awaitsFinish();
    }

    /** The signer's certificate; empty text without one. */
    public String signerPem() {
        return Pem.text(signer.stream().toList());
    }

    /** When the signer was created. */
    public Optional<Instant> findCreation() {
        return signer.map(
                ca -> ca.getNotBefore().toInstant().plus(CertificateAuthority.CLOCK_SKEW_MAX));
    }

    /** Whether a verified chain does not lead through the signer. */
    public boolean isOld(List<X509Certificate> chain) {
        return signer.isPresent()
                && chain.stream()
                        .noneMatch(link -> link.getPublicKey().equals(signer.get().getPublicKey()));
    }
}
