package io.trireme.config.pki;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

import io.trireme.api.nodeclaim.NodeClaim;
import io.trireme.common.pem.Pem;
import io.trireme.config.ConfigException;

import org.bouncycastle.asn1.DEROctetString;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.SubjectKeyIdentifier;
import org.bouncycastle.cert.CertIOException;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Date;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A certificate authority in two files, {@code NAME.crt} and {@code NAME.key}. Certificates are
 * valid from an hour before now (a node's from five minutes), so that clocks may differ, and live
 * ten years (an authority) or one year (what it signs).
 */
public final class CertificateAuthority {
    private static final int RSA_BITS = 2048;
    static final Duration CLOCK_SKEW_MAX = Duration.ofHours(1);
    private static final Duration AUTHORITY_LIFETIME = Duration.ofDays(3650);
    static final Duration CERTIFICATE_LIFETIME = Duration.ofDays(365);

    /** A certificate is made anew when it has less than this left. */
    public static final Duration RENEWAL_LEAD = Duration.ofDays(30);

    private static final SecureRandom RANDOM = new SecureRandom();

    private final X509Certificate certificate;
    private final PrivateKey key;

    /**
     * The certificate with which the previous CA vouches for this one, if it has a predecessor, and
     * then the predecessor's own if that is a bootstrap CA. They follow the key in the key's file,
     * and follow each certificate that this CA issues to a file.
     */
    private final List<X509Certificate> crossCertificate;

    private CertificateAuthority(
            X509Certificate certificate, PrivateKey key, List<X509Certificate> crossCertificate) {
        this.certificate = certificate;
        this.key = key;
        this.crossCertificate = crossCertificate;
    }

    /**
     * What a certificate is for.
     *
     * @param organizations become the groups of an API client
     * @param addresses IP addresses and DNS names that a server answers to; none for a client
     */
    public record Subject(
            String commonName,
            List<String> organizations,
            List<String> addresses,
            boolean server,
            boolean client) {
        public Subject {
            organizations = List.copyOf(organizations);
            addresses = List.copyOf(addresses);
        }

        public static Subject client(String commonName, String... organizations) {
            return new Subject(commonName, List.of(organizations), List.of(), false, true);
        }
    }

    /** Reads the authority of a folder, or makes one where there is none. */
    public static CertificateAuthority openOrCreate(Path folder, String name, Instant now)
            throws IOException {
        Path certificateFile = folder.resolve(name + ".crt");
        Path keyFile = folder.resolve(name + ".key");
        if (Files.exists(certificateFile) && Files.exists(keyFile)) {
            return open(certificateFile, keyFile, now);
        }
        // A new one in its place would be a stranger to everything that the old one has signed.
        for (Path file : List.of(certificateFile, keyFile)) {
            if (Files.exists(file)) {
                Path missing = file.equals(keyFile) ? certificateFile : keyFile;
                throw new ConfigException(
                        missing
                                + " is missing while "
                                + file.getFileName()
                                + " exists; restore it, or use another directory for a new CA");
            }
        }
        var made = create("trireme-" + name, now);
        PemFiles.write(keyFile, Pem.text(made.key), true);
        PemFiles.write(certificateFile, Pem.text(made.certificate), false);
        return made;
    }

    static CertificateAuthority open(Path certificateFile, Path keyFile, Instant now)
            throws IOException {
        var bundle = PemFiles.readCertificates(certificateFile);
        var key = PemFiles.readPrivateKey(keyFile);
        // Not necessarily the first: a rotation cannot replace both files at once.
        var certificate =
                bundle.stream()
                        .filter(one -> PemFiles.belongTogether(one, key))
                        .findFirst()
                        .orElseThrow(() ->
                                new ConfigException(
                                        keyFile + " is not the key of " + certificateFile));
        if (!certificate.getNotAfter().toInstant().isAfter(now)) {
            throw new ConfigException(
                    "the CA "
                            + certificateFile
                            + " is valid until "
                            + certificate.getNotAfter().toInstant()
                            + " only; create a new one in another directory");
        }
        return new CertificateAuthority(
                certificate, key, readCrossCertificate(keyFile, certificate));
    }

    /** A CA without a predecessor, from the PEM of its certificate and of its key. */
    static CertificateAuthority parse(String certificate, String key) {
        return new CertificateAuthority(
                Pem.certificates(certificate.getBytes(UTF_8)).getFirst(),
                Pem.privateKey(key.getBytes(UTF_8)),
                List.of());
    }

    private static List<X509Certificate> readCrossCertificate(Path keyFile, X509Certificate own)
            throws IOException {
        if (!Pem.readText(keyFile).contains("-----BEGIN CERTIFICATE-----")) {
            return List.of();
        }
        return PemFiles.readCertificates(keyFile).stream()
                .filter(one -> !one.equals(own))
                .dropWhile(one -> !one.getPublicKey().equals(own.getPublicKey()))
                .toList();
    }

    /** Creates the CA that replaces this one, and cross-signs it. */
    CertificateAuthority successor(String commonName, Instant now) throws IOException {
        var next = create(commonName, now);
        var own = new X509CertificateHolder(encoded(next.certificate));
        var builder =
                new X509v3CertificateBuilder(
                        name(),
                        newSerial(),
                        own.getNotBefore(),
                        own.getNotAfter(),
                        own.getSubject(),
                        own.getSubjectPublicKeyInfo());
        for (var id : own.getExtensions().getExtensionOIDs()) {
            builder.addExtension(own.getExtension(id));
        }
        identify(builder);
        return new CertificateAuthority(next.certificate, next.key, List.of(signed(builder)));
    }

    X500Name name() {
        return X500Name.getInstance(certificate.getSubjectX500Principal().getEncoded());
    }

    /**
     * Names this CA's key in a certificate. A serial number would rule out the cross certificate.
     */
    void identify(X509v3CertificateBuilder builder) throws IOException {
        var id =
                SubjectKeyIdentifier.fromExtensions(
                        new X509CertificateHolder(encoded(certificate)).getExtensions());
        if (id != null) {
            builder.addExtension(
                    Extension.authorityKeyIdentifier,
                    false,
                    new AuthorityKeyIdentifier(id.getKeyIdentifier()));
        }
    }

    static byte[] encoded(X509Certificate certificate) throws IOException {
        try {
            return certificate.getEncoded();
        } catch (CertificateEncodingException e) {
            throw new IOException("cannot encode a certificate that was decoded", e);
        }
    }

    List<X509Certificate> crossCertificate() {
        return crossCertificate;
    }

    /** The text of the key's file. */
    String keyText() {
        return Pem.text(key) + Pem.text(crossCertificate);
    }

    /**
     * Creates {@code FILE.crt} and {@code FILE.key}, unless a pair exists that is still good:
     * signed by this CA, for the same subject, with all addresses and not about to expire. A new
     * certificate keeps the names of the old one.
     */
    public Issued issue(Path folder, String file, Subject subject, Instant now) throws IOException {
        return issue(
                CertificateFiles.of(folder, file),
                subject,
                true,
                now,
                CertificateAuthority::newKeyPair);
    }

    /** As {@link #issue}, but the certificate has the subject's addresses and no others. */
    Issued issueExactly(Path folder, String file, Subject subject, Instant now) throws IOException {
        return issue(
                CertificateFiles.of(folder, file),
                subject,
                false,
                now,
                CertificateAuthority::newKeyPair);
    }

    /** As {@link #issue}, with an RSA key, for clients that read no other kind. */
    public Issued issueRsa(Path folder, String file, Subject subject, Instant now)
            throws IOException {
        return issue(
                CertificateFiles.of(folder, file),
                subject,
                true,
                now,
                CertificateAuthority::newRsaKeyPair);
    }

    private Issued issue(
            CertificateFiles files,
            Subject subject,
            boolean keepNames,
            Instant now,
            Supplier<KeyPair> keys)
            throws IOException {
        files.recover();
        var action = Issued.Action.CREATED;
        if (files.exist()) {
            var old = PemFiles.readCertificate(files.certificate());
            if (isOf(old, subject)
                    && addressesOf(old).equals(namesFor(files, subject, keepNames))
                    && isUsable(old, PemFiles.readPrivateKey(files.key()), now)) {
                return Issued.of(files.certificate(), Issued.Action.KEPT, old);
            }
            action = Issued.Action.RENEWED;
            if (!CertificateCheck.isSignedBy(old, certificate)) {
                // This CA cannot issue such a pair again.
                files.keepCopy(".replaced-" + old.getSerialNumber().toString(16));
                action = Issued.Action.REPLACED;
            }
        }
        var pair = keys.get();
        var issued =
                files.replace(
                        pair.getPrivate(),
                        () -> {
                            var named =
                                    new Subject(
                                            subject.commonName(),
                                            subject.organizations(),
                                            List.copyOf(namesFor(files, subject, keepNames)),
                                            subject.server(),
                                            subject.client());
                            return Stream.concat(
                                            Stream.of(sign(named, pair, now)),
                                            crossCertificate.stream())
                                    .toList();
                        });
        return Issued.of(files.certificate(), action, issued);
    }

    /**
     * The subject's addresses, and those to keep from its present certificate, even if the key is
     * lost.
     */
    private static Set<String> namesFor(CertificateFiles files, Subject subject, boolean keepNames)
            throws IOException {
        var names = new LinkedHashSet<String>();
        subject.addresses().forEach(address -> names.add(canonical(address)));
        if (keepNames && Files.exists(files.certificate())) {
            var old = PemFiles.readCertificate(files.certificate());
            if (isOf(old, subject)) {
                names.addAll(addressesOf(old));
            }
        }
        return names;
    }

    private boolean isUsable(X509Certificate issued, PrivateKey issuedKey, Instant now) {
        // Before the CA's own start, it is the clock that is wrong now.
        boolean fromTheFuture =
                now.isBefore(issued.getNotBefore().toInstant())
                        && !now.isBefore(certificate.getNotBefore().toInstant());
        return !fromTheFuture
                && CertificateCheck.isSignedBy(issued, certificate)
                && PemFiles.belongTogether(issued, issuedKey)
                && issued.getNotAfter().toInstant().isAfter(now.plus(RENEWAL_LEAD));
    }

    private static boolean isOf(X509Certificate issued, Subject subject) {
        return X500Name.getInstance(issued.getSubjectX500Principal().getEncoded())
                .equals(nameOf(subject));
    }

    /** The DNS names and IP addresses of a certificate, in its order. */
    static Set<String> addressesOf(X509Certificate issued) {
        Collection<List<?>> names;
        try {
            names = requireNonNullElse(issued.getSubjectAlternativeNames(), List.of());
        } catch (CertificateParsingException e) {
            throw new ConfigException(
                    "the names of the certificate "
                            + issued.getSubjectX500Principal()
                            + " cannot be read",
                    e);
        }
        return names.stream()
                .filter(name ->
                        name.get(0).equals(GeneralName.dNSName)
                                || name.get(0).equals(GeneralName.iPAddress))
                .map(name -> canonical(String.valueOf(name.get(1))))
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    static CertificateAuthority create(String commonName, Instant now) {
        var pair = newKeyPair();
        var name = new X500NameBuilder().addRDN(BCStyle.CN, commonName).build();
        try {
            var extensions = new JcaX509ExtensionUtils();
            var builder =
                    newBuilder(
                            name,
                            name,
                            pair,
                            now.minus(CLOCK_SKEW_MAX),
                            now.plus(AUTHORITY_LIFETIME));
            builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(true));
            builder.addExtension(
                    Extension.keyUsage,
                    true,
                    new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign));
            builder.addExtension(
                    Extension.subjectKeyIdentifier,
                    false,
                    extensions.createSubjectKeyIdentifier(pair.getPublic()));
            return new CertificateAuthority(
                    signed(builder, pair.getPrivate()), pair.getPrivate(), List.of());
        } catch (GeneralSecurityException | CertIOException | OperatorCreationException e) {
            throw new IllegalStateException("cannot create the CA " + commonName, e);
        }
    }

    private X509Certificate sign(Subject subject, KeyPair pair, Instant now) throws IOException {
        try {
            Duration backdate =
                    subject.organizations().contains("system:nodes")
                            ? NodeClaim.BACKDATE
                            : CLOCK_SKEW_MAX;
            var builder =
                    newBuilder(
                            name(),
                            nameOf(subject),
                            pair,
                            now.minus(backdate),
                            now.plus(CERTIFICATE_LIFETIME));
            builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(false));
            builder.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature));
            builder.addExtension(Extension.extendedKeyUsage, false, purposesOf(subject));
            identify(builder);
            if (!subject.addresses().isEmpty()) {
                builder.addExtension(
                        Extension.subjectAlternativeName, false, alternativeNames(subject));
            }
            return signed(builder, key);
        } catch (GeneralSecurityException | CertIOException | OperatorCreationException e) {
            throw new IllegalStateException(
                    "cannot sign the certificate of " + subject.commonName(), e);
        }
    }

    X509Certificate certificate() {
        return certificate;
    }

    /** Signs what is built. */
    X509Certificate signed(X509v3CertificateBuilder builder) {
        try {
            return signed(builder, key);
        } catch (GeneralSecurityException | OperatorCreationException e) {
            throw new IllegalStateException("the CA's key cannot sign", e);
        }
    }

    static BigInteger newSerial() {
        return new BigInteger(127, RANDOM).setBit(126);
    }

    private static JcaX509v3CertificateBuilder newBuilder(
            X500Name issuer, X500Name subject, KeyPair pair, Instant notBefore, Instant notAfter) {
        return new JcaX509v3CertificateBuilder(
                issuer,
                newSerial(),
                Date.from(notBefore),
                Date.from(notAfter),
                subject,
                pair.getPublic());
    }

    private static X509Certificate signed(X509v3CertificateBuilder builder, PrivateKey key)
            throws OperatorCreationException, GeneralSecurityException {
        var signer = new JcaContentSignerBuilder(PemFiles.signatureAlgorithm(key)).build(key);
        return new JcaX509CertificateConverter().getCertificate(builder.build(signer));
    }

    private static X500Name nameOf(Subject subject) {
        var name = new X500NameBuilder();
        subject.organizations().forEach(one -> name.addRDN(BCStyle.O, one));
        return name.addRDN(BCStyle.CN, subject.commonName()).build();
    }

    private static ExtendedKeyUsage purposesOf(Subject subject) {
        if (subject.server() && subject.client()) {
            return new ExtendedKeyUsage(
                    new KeyPurposeId[] {
                        KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth
                    });
        }
        return new ExtendedKeyUsage(
                subject.server() ? KeyPurposeId.id_kp_serverAuth : KeyPurposeId.id_kp_clientAuth);
    }

    private static GeneralNames alternativeNames(Subject subject) {
        return new GeneralNames(
                subject.addresses().stream()
                        .map(CertificateAuthority::alternativeName)
                        .toArray(GeneralName[]::new));
    }

    static GeneralName alternativeName(String address) {
        return findIp(address)
                .map(ip ->
                        new GeneralName(GeneralName.iPAddress, new DEROctetString(ip.getAddress())))
                .orElseGet(() -> new GeneralName(GeneralName.dNSName, address));
    }

    /**
     * One text for each IPv6 address: the JDK writes those of a certificate as nobody else does.
     */
    static String canonical(String address) {
        return findIp(address).map(InetAddress::getHostAddress).orElse(address);
    }

    /**
     * @return empty for a DNS name
     * @throws ConfigException if it is neither
     */
    private static Optional<InetAddress> findIp(String address) {
        if (address.indexOf(':') < 0 && !address.matches("[0-9.]+")) {
            return Optional.empty();
        }
        try {
            return Optional.of(InetAddress.ofLiteral(address));
        } catch (IllegalArgumentException e) {
            throw new ConfigException(
                    "\"" + address + "\" is neither an IP address nor a DNS name", e);
        }
    }

    static KeyPair newKeyPair() {
        try {
            var generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"), RANDOM);
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JDK has no P-256", e);
        }
    }

    static KeyPair newRsaKeyPair() {
        try {
            var generator = KeyPairGenerator.getInstance("RSA");
            generator.initialize(RSA_BITS, RANDOM);
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JDK has no RSA", e);
        }
    }
}
