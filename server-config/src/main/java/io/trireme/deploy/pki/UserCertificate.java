package io.trireme.deploy.pki;

import io.trireme.deploy.config.ConfigException;

import org.bouncycastle.asn1.DERUTF8String;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Date;
import java.util.List;

/** A user's client certificate and key as PEM text. Neither is stored in pki-dir. */
public record UserCertificate(String certificate, String key) {
    private static final Duration CLOCK_SKEW_MAX = Duration.ofMinutes(5);

    /**
     * Issues one with an RSA key, which every client can read. It expires with the CA at the
     * latest.
     *
     * @throws ConfigException if the directory lacks the CA's key
     */
    public static UserCertificate issue(
            Path pkiDir, CertificateAuthority.Subject user, Instant now, Duration lifetime)
            throws IOException {
        Path caKey = pkiDir.resolve("ca.key");
        if (!Files.exists(caKey)) {
            throw new ConfigException(
                    caKey + " is missing; copy it from the directory that `trireme pki` wrote");
        }
        var ca = CertificateAuthority.open(pkiDir.resolve("ca.crt"), caKey, now);
        // As ASN.1 strings: Bouncy Castle would interpret a leading # or backslash.
        var subject = new X500NameBuilder();
        user.organizations().forEach(group -> subject.addRDN(BCStyle.O, new DERUTF8String(group)));
        subject.addRDN(BCStyle.CN, new DERUTF8String(user.commonName()));
        Instant end =
                Collections.min(
                        List.of(now.plus(lifetime), ca.certificate().getNotAfter().toInstant()));
        var pair = CertificateAuthority.newRsaKeyPair();
        var builder =
                new JcaX509v3CertificateBuilder(
                        X500Name.getInstance(
                                ca.certificate().getSubjectX500Principal().getEncoded()),
                        CertificateAuthority.newSerial(),
                        Date.from(now.minus(CLOCK_SKEW_MAX)),
                        Date.from(end),
                        subject.build(),
                        pair.getPublic());
        builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(false));
        builder.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature));
        builder.addExtension(
                Extension.extendedKeyUsage,
                false,
                new ExtendedKeyUsage(KeyPurposeId.id_kp_clientAuth));
        return new UserCertificate(
                PemFiles.certificate(ca.signed(builder)), PemFiles.privateKey(pair.getPrivate()));
    }

    @Override
    public String toString() {
        return certificate;
    }
}
