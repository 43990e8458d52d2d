package io.trireme.config.pki;

import io.trireme.common.pem.Pem;
import io.trireme.config.ConfigException;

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
import java.security.KeyPair;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Date;
import java.util.List;
import java.util.concurrent.CompletableFuture;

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
        return issue(pkiDir, user, CertificateAuthority.newRsaKeyPair(), now, lifetime);
    }

    /** Starts to generate an RSA key, which takes a cold JVM a second or more. */
    public static CompletableFuture<KeyPair> generateKeyInBackground() {
        return CompletableFuture.supplyAsync(CertificateAuthority::newRsaKeyPair);
    }

    /** Issues one for an existing key. */
    public static UserCertificate issue(
            Path pkiDir,
            CertificateAuthority.Subject user,
            KeyPair pair,
            Instant now,
            Duration lifetime)
            throws IOException {
        return issue(openCa(pkiDir, now), user, pair, now, now.plus(lifetime));
    }

    static UserCertificate issue(
            CertificateAuthority ca,
            CertificateAuthority.Subject user,
            KeyPair pair,
            Instant now,
            Instant expiry)
            throws IOException {
        // As ASN.1 strings: Bouncy Castle would interpret a leading # or backslash.
        var subject = new X500NameBuilder();
        user.organizations().forEach(group -> subject.addRDN(BCStyle.O, new DERUTF8String(group)));
        subject.addRDN(BCStyle.CN, new DERUTF8String(user.commonName()));
        return new UserCertificate(
                sign(ca, subject.build(), pair.getPublic(), now, expiry),
                Pem.text(pair.getPrivate()));
    }

    /** A server that returns the PEM of a certificate for a public key. */
    public interface Issuer {
        String issue(PublicKey key) throws IOException, InterruptedException;
    }

    /** Generates an RSA key, which stays on this machine, and has it certified. */
    public static UserCertificate request(Issuer issuer) throws IOException, InterruptedException {
        var pair = CertificateAuthority.newRsaKeyPair();
        return new UserCertificate(issuer.issue(pair.getPublic()), Pem.text(pair.getPrivate()));
    }

    /**
     * Returns the PEM of a certificate for a new key, with the subject and the expiry of an old
     * one.
     */
    public static String reissue(Path pkiDir, X509Certificate old, PublicKey key, Instant now)
            throws IOException {
        return sign(
                openCa(pkiDir, now),
                X500Name.getInstance(old.getSubjectX500Principal().getEncoded()),
                key,
                now,
                old.getNotAfter().toInstant());
    }

    private static CertificateAuthority openCa(Path pkiDir, Instant now) throws IOException {
        Path caKey = pkiDir.resolve("ca.key");
        if (!Files.exists(caKey)) {
            throw new ConfigException(
                    caKey + " is missing; copy it from the directory that `trireme pki` wrote");
        }
        return CertificateAuthority.open(pkiDir.resolve("ca.crt"), caKey, now);
    }

    private static String sign(
            CertificateAuthority ca, X500Name subject, PublicKey key, Instant now, Instant expiry)
            throws IOException {
        Instant end = Collections.min(List.of(expiry, ca.certificate().getNotAfter().toInstant()));
        var builder =
                new JcaX509v3CertificateBuilder(
                        X500Name.getInstance(
                                ca.certificate().getSubjectX500Principal().getEncoded()),
                        CertificateAuthority.newSerial(),
                        Date.from(now.minus(CLOCK_SKEW_MAX)),
                        Date.from(end),
                        subject,
                        key);
        builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(false));
        builder.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature));
        builder.addExtension(
                Extension.extendedKeyUsage,
                false,
                new ExtendedKeyUsage(KeyPurposeId.id_kp_clientAuth));
        return Pem.text(ca.signed(builder));
    }

    @Override
    public String toString() {
        return certificate;
    }
}
