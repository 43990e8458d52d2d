package io.trireme.config.pki;

import io.trireme.api.nodeclaim.NodeClaim;
import io.trireme.config.ConfigException;
import io.trireme.config.ServerConfig;

import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.X509v3CertificateBuilder;

import java.io.IOException;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The renewal of one certificate by the CA that signed it. The new one has a new key and the old
 * one's subject, names and usages. A certificate of another CA is never replaced.
 */
public record CertificateRenewal(CertificateFiles ca, CertificateFiles files) {
    /** A certificate is due when it has less than one part in so many of its lifetime left. */
    private static final int LIFETIME_PARTS = 3;

    private static final List<ASN1ObjectIdentifier> KEPT_EXTENSIONS =
            List.of(Extension.basicConstraints, Extension.keyUsage, Extension.extendedKeyUsage);

    /** The certificates of a server and the operator's, as far as they exist in its pki-dir. */
    public static List<CertificateRenewal> of(ServerConfig config) {
        String name = config.name();
        Path directory = config.pkiDir();
        return Stream.of(
                        of(directory, "ca", name + "-apiserver"),
                        of(directory, "raft-ca", name + "-raft"),
                        of(directory, "etcd-ca", name + "-etcd"),
                        of(directory, "ca", name + "-kubelet-client"),
                        of(directory, "front-proxy-ca", name + "-front-proxy"),
                        of(directory, "ca", "admin"),
                        of(directory, "etcd-ca", "etcd-client"))
                .filter(renewal -> renewal.files.exist())
                .toList();
    }

    private static CertificateRenewal of(Path directory, String ca, String name) {
        return new CertificateRenewal(
                CertificateFiles.of(directory, ca), CertificateFiles.of(directory, name));
    }

    /** Why this machine cannot renew the certificate; empty if it can. */
    public Optional<String> findObstacle() throws IOException {
        if (!ca.exist()) {
            return Optional.of(ca.key().getFileName() + " is not in " + ca.key().getParent());
        }
        if (!CertificateCheck.isSignedBy(
                PemFiles.readCertificate(files.certificate()),
                PemFiles.readCertificate(ca.certificate()))) {
            return Optional.of("it was not signed by " + ca.certificate().getFileName());
        }
        return Optional.empty();
    }

    /** Whether it is in the last third of its lifetime, or was issued while the clock was ahead. */
    public boolean isDue(Instant now) throws IOException {
        var certificate = PemFiles.readCertificate(files.certificate());
        Instant start = certificate.getNotBefore().toInstant();
        Instant end = certificate.getNotAfter().toInstant();
        return now.isBefore(start)
                || now.isAfter(end.minus(Duration.between(start, end).dividedBy(LIFETIME_PARTS)));
    }

    /**
     * Replaces certificate and key.
     *
     * @param addresses DNS names and IP addresses to add
     * @throws ConfigException if there is an obstacle, or the CA is not valid at this time
     */
    public Issued renew(List<String> addresses, Instant now) throws IOException {
        Optional<String> obstacle = findObstacle();
        if (obstacle.isPresent()) {
            throw new ConfigException(
                    "cannot renew " + files.certificate() + ": " + obstacle.get());
        }
        return reissue(addresses, now);
    }

    /** Replaces certificate and key with ones from the CA that signs now, whichever signed them. */
    Issued reissue(List<String> addresses, Instant now) throws IOException {
        var issuer = CertificateAuthority.open(ca.certificate(), ca.key(), now);
        if (now.isBefore(issuer.certificate().getNotBefore().toInstant())) {
            throw new ConfigException(
                    "the clock reads "
                            + now
                            + ", which is before "
                            + ca.certificate()
                            + " was created");
        }
        KeyPair pair =
                PemFiles.readCertificate(files.certificate())
                                .getPublicKey()
                                .getAlgorithm()
                                .equals("RSA")
                        ? CertificateAuthority.newRsaKeyPair()
                        : CertificateAuthority.newKeyPair();
        X509Certificate renewed =
                files.replace(
                        pair.getPrivate(),
                        () -> {
                            var old = PemFiles.readCertificates(files.certificate());
                            var chain = new ArrayList<X509Certificate>();
                            chain.add(
                                    issuer.signed(
                                            successor(
                                                    old.getFirst(), issuer, pair, addresses, now)));
                            chain.addAll(
                                    CertificateCheck.isSignedBy(
                                                    old.getFirst(), issuer.certificate())
                                            ? old.subList(1, old.size())
                                            : issuer.crossCertificate());
                            return chain;
                        });
        return Issued.of(files.certificate(), Issued.Action.RENEWED, renewed);
    }

    private static X509v3CertificateBuilder successor(
            X509Certificate certificate,
            CertificateAuthority issuer,
            KeyPair pair,
            List<String> addresses,
            Instant now)
            throws IOException {
        var old = new X509CertificateHolder(CertificateAuthority.encoded(certificate));
        boolean node = certificate.getSubjectX500Principal().getName().contains("O=system:nodes");
        var builder =
                new X509v3CertificateBuilder(
                        issuer.name(),
                        CertificateAuthority.newSerial(),
                        Date.from(
                                now.minus(
                                        node
                                                ? NodeClaim.BACKDATE
                                                : CertificateAuthority.CLOCK_SKEW_MAX)),
                        Date.from(now.plus(CertificateAuthority.CERTIFICATE_LIFETIME)),
                        old.getSubject(),
                        SubjectPublicKeyInfo.getInstance(pair.getPublic().getEncoded()));
        for (ASN1ObjectIdentifier id : KEPT_EXTENSIONS) {
            if (old.getExtension(id) != null) {
                builder.addExtension(old.getExtension(id));
            }
        }
        issuer.identify(builder);
        var names = new LinkedHashSet<GeneralName>();
        var oldNames =
                GeneralNames.fromExtensions(old.getExtensions(), Extension.subjectAlternativeName);
        if (oldNames != null) {
            names.addAll(List.of(oldNames.getNames()));
        }
        addresses.forEach(address -> names.add(CertificateAuthority.alternativeName(address)));
        if (!names.isEmpty()) {
            builder.addExtension(
                    Extension.subjectAlternativeName,
                    false,
                    new GeneralNames(names.toArray(GeneralName[]::new)));
        }
        return builder;
    }
}
