package io.trireme.api.pem;

import io.trireme.api.names.IpAddress;
import io.trireme.api.names.Names;
import io.trireme.common.pem.PemBlock;

import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1IA5String;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.pkcs.CertificationRequest;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;

import java.io.IOException;
import java.math.BigInteger;
import java.net.URI;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.Signature;
import java.security.spec.PSSParameterSpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** A request for a certificate (PKCS #10, RFC 2986). Faults are said in the words of Go's x509. */
public final class CertificateRequest {
    private static final String TYPE = "CERTIFICATE REQUEST";
    private static final ASN1ObjectIdentifier ED25519 = new ASN1ObjectIdentifier("1.3.101.112");

    private static final Map<ASN1ObjectIdentifier, String> KEY_ALGORITHMS =
            Map.of(
                    PKCSObjectIdentifiers.rsaEncryption,
                    "RSA",
                    X9ObjectIdentifiers.id_ecPublicKey,
                    "EC",
                    ED25519,
                    "Ed25519");

    /**
     * RFC 8017, RFC 5758, RFC 8410. SHA-1 is accepted, as in Go: the signature only proves that the
     * requester holds the key, and the certificate gets the signer's own algorithm.
     */
    private static final Map<ASN1ObjectIdentifier, String> SIGNATURE_ALGORITHMS =
            Map.of(
                    PKCSObjectIdentifiers.sha1WithRSAEncryption,
                    "SHA1withRSA",
                    X9ObjectIdentifiers.ecdsa_with_SHA1,
                    "SHA1withECDSA",
                    PKCSObjectIdentifiers.sha256WithRSAEncryption,
                    "SHA256withRSA",
                    PKCSObjectIdentifiers.sha384WithRSAEncryption,
                    "SHA384withRSA",
                    PKCSObjectIdentifiers.sha512WithRSAEncryption,
                    "SHA512withRSA",
                    PKCSObjectIdentifiers.id_RSASSA_PSS,
                    "RSASSA-PSS",
                    X9ObjectIdentifiers.ecdsa_with_SHA256,
                    "SHA256withECDSA",
                    X9ObjectIdentifiers.ecdsa_with_SHA384,
                    "SHA384withECDSA",
                    X9ObjectIdentifiers.ecdsa_with_SHA512,
                    "SHA512withECDSA",
                    ED25519,
                    "Ed25519");

    private final byte[] der;
    private final CertificationRequest request;
    private final SubjectPublicKeyInfo key;
    private final List<Attribute> subject;
    private final List<GeneralName> alternativeNames;

    private record Attribute(ASN1ObjectIdentifier id, String value) {}

    private CertificateRequest(byte[] der) {
        this.der = der;
        this.request = StrictAsn1.read(der, CertificationRequest::getInstance);
        var info = request.getCertificationRequestInfo();
        if (info.getAttributes() == null) {
            throw new IllegalArgumentException("asn1: syntax error: sequence truncated");
        }

        this.key = info.getSubjectPublicKeyInfo();
        this.subject = attributes(info.getSubject());
        this.alternativeNames = RequestedNames.of(info.getAttributes());
        if (request.getSignature().getPadBits() != 0) {
            throw new IllegalArgumentException(
                    "asn1: syntax error: invalid padding bits in BIT STRING");
        }
    }

    /**
     * Reads the first block of PEM text.
     *
     * @throws IllegalArgumentException when it holds no request
     */
    public static CertificateRequest parse(byte[] pem) {
        var blocks = PemBlock.wellFormed(pem);
        if (blocks.isEmpty() || !blocks.getFirst().type().equals(TYPE)) {
            throw new IllegalArgumentException("PEM block type must be " + TYPE);
        }
        return new CertificateRequest(blocks.getFirst().der());
    }

    /**
     * Go ignores an attribute that it cannot read as a string. Such a request is rejected here,
     * because the signer copies the attribute, and another parser could read a group from it.
     */
    private static List<Attribute> attributes(X500Name subject) {
        var attributes = new ArrayList<Attribute>();
        for (var part : subject.getRDNs()) {
            for (var attribute : StrictAsn1.as(part, _ -> part.getTypesAndValues())) {
                var id = attribute.getType();
                var text = StrictAsn1.findText(attribute.getValue());
                if (text.isEmpty() && (id.equals(BCStyle.CN) || id.equals(BCStyle.O))) {
                    throw new IllegalArgumentException(
                            "x509: invalid RDNSequence: invalid attribute value: unsupported string type");
                }
                text.ifPresent(value -> attributes.add(new Attribute(id, value)));
            }
        }
        return List.copyOf(attributes);
    }

    /** The bytes that were parsed. A signer must use these: PEM readers may pick other blocks. */
    public byte[] der() {
        return der.clone();
    }

    /** The organizations of the subject: the groups that its certificate would bring. */
    public List<String> organizations() {
        return subject.stream()
                .filter(attribute -> attribute.id().equals(BCStyle.O))
                .map(Attribute::value)
                .toList();
    }

    /** The name of the subject, empty if it has none; of several the last counts, as in Go. */
    public String commonName() {
        return subject.stream()
                .filter(attribute -> attribute.id().equals(BCStyle.CN))
                .map(Attribute::value)
                .reduce("", (_, last) -> last);
    }

    /** Which kinds of other names of the subject it asks for. */
    public Set<AlternativeName> alternativeNames() {
        var kinds = EnumSet.noneOf(AlternativeName.class);
        alternativeNames.forEach(
                name -> AlternativeName.find(name.getTagNo()).ifPresent(kinds::add));
        return Collections.unmodifiableSet(kinds);
    }

    /**
     * The requested DNS names and IP addresses, the latter in canonical form. Empty if any
     * requested name is something else, so that a caller who checks the list has checked them all.
     */
    public Optional<List<String>> findHosts() {
        var hosts = new ArrayList<String>();
        for (var name : alternativeNames) {
            Optional<String> host =
                    AlternativeName.find(name.getTagNo())
                            .flatMap(kind -> host(kind, name.getName()));
            if (host.isEmpty()) {
                return Optional.empty();
            }
            hosts.add(host.get());
        }
        return Optional.of(List.copyOf(hosts));
    }

    private static Optional<String> host(AlternativeName kind, ASN1Encodable value) {
        return switch (kind) {
            case DNS ->
                    Optional.of(ASN1IA5String.getInstance(value).getString())
                            .filter(name -> Names.dns1123Subdomain(name).isEmpty())
                            .filter(name -> IpAddress.find(name).isEmpty());
            case IP ->
                    Optional.of(ASN1OctetString.getInstance(value).getOctets())
                            .map(bytes ->
                                    new IpAddress(
                                            new BigInteger(1, bytes), bytes.length * 8, false))
                            .filter(address -> !address.isMapped())
                            .map(IpAddress::canonical);
            case EMAIL, URI -> Optional.empty();
        };
    }

    /**
     * Checks that who asks holds the private key.
     *
     * @throws IllegalArgumentException when the signature is not of the key in the request
     */
    public void requireSignature() {
        var signatureAlgorithm = request.getSignatureAlgorithm().getAlgorithm();
        var keyAlgorithm = key.getAlgorithm().getAlgorithm();
        String algorithm = SIGNATURE_ALGORITHMS.get(signatureAlgorithm);
        if (algorithm == null || !KEY_ALGORITHMS.containsKey(keyAlgorithm)) {
            throw new IllegalArgumentException(
                    "x509: cannot verify signature: algorithm unimplemented");
        }
        boolean genuine;
        try {
            var verifier = Signature.getInstance(algorithm);
            if (signatureAlgorithm.equals(PKCSObjectIdentifiers.id_RSASSA_PSS)) {
                verifier.setParameter(pssParameters());
            }
            verifier.initVerify(publicKey());
            verifier.update(StrictAsn1.encoded(ASN1Sequence.getInstance(der).getObjectAt(0)));
            genuine = verifier.verify(request.getSignature().getOctets());
        } catch (GeneralSecurityException | IOException | IndexOutOfBoundsException _) {
            // The JDK throws the last for an empty Ed25519 key.
            genuine = false;
        }
        if (!genuine) {
            throw new IllegalArgumentException(
                    switch (KEY_ALGORITHMS.get(keyAlgorithm)) {
                        case "EC" -> "x509: ECDSA verification failure";
                        case "Ed25519" -> "x509: Ed25519 verification failure";
                        default -> "crypto/rsa: verification error";
                    });
        }
    }

    private PublicKey publicKey() throws GeneralSecurityException {
        return KeyFactory.getInstance(KEY_ALGORITHMS.get(key.getAlgorithm().getAlgorithm()))
                .generatePublic(new X509EncodedKeySpec(StrictAsn1.encoded(key)));
    }

    private PSSParameterSpec pssParameters() throws GeneralSecurityException, IOException {
        var parameters = AlgorithmParameters.getInstance("RSASSA-PSS");
        var named = Optional.ofNullable(request.getSignatureAlgorithm().getParameters());
        parameters.init(StrictAsn1.encoded(named.orElseThrow(IOException::new)));
        return parameters.getParameterSpec(PSSParameterSpec.class);
    }
}
