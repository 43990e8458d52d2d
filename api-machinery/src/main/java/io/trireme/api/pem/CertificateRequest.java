package io.trireme.api.pem;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.names.IpAddress;
import io.trireme.api.names.Names;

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
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** A request for a certificate (PKCS #10, RFC 2986). Faults are said in the words of Go's x509. */
public final class CertificateRequest {
    private static final String TYPE = "CERTIFICATE REQUEST";

    /** Object ids of a subject's attributes, 2.5.4.3 and 2.5.4.10. */
    private static final String COMMON_NAME = "550403";

    private static final String ORGANIZATION = "55040a";

    /** 1.2.840.113549.1.9.14 (RFC 2985), the attribute with the extensions that are asked for. */
    private static final String EXTENSIONS = "2a864886f70d01090e";

    /** 2.5.29.17. */
    private static final String ALTERNATIVE_NAMES = "551d11";

    private static final int BMP_STRING = 0x1e;

    private static final Map<String, String> KEY_ALGORITHMS =
            Map.of(
                    "2a864886f70d010101", "RSA",
                    "2a8648ce3d0201", "EC",
                    "2b6570", "Ed25519");

    private static final String PSS = "2a864886f70d01010a";

    /** RFC 8017, RFC 5758, RFC 8410. What uses SHA-1 is left out: nobody trusts it any more. */
    private static final Map<String, String> SIGNATURE_ALGORITHMS =
            Map.of(
                    "2a864886f70d01010b",
                    "SHA256withRSA",
                    "2a864886f70d01010c",
                    "SHA384withRSA",
                    "2a864886f70d01010d",
                    "SHA512withRSA",
                    PSS,
                    "RSASSA-PSS",
                    "2a8648ce3d040302",
                    "SHA256withECDSA",
                    "2a8648ce3d040303",
                    "SHA384withECDSA",
                    "2a8648ce3d040304",
                    "SHA512withECDSA",
                    "2b6570",
                    "Ed25519");

    private final byte[] der;
    private final byte[] signed;
    private final byte[] key;
    private final String keyAlgorithm;
    private final String signatureAlgorithm;
    private final Optional<byte[]> signatureParameters;
    private final byte[] signature;
    private final List<Attribute> subject;
    private final List<DerReader.Element> alternativeNames;

    private record Attribute(String id, String value) {}

    private CertificateRequest(DerReader.Element request) {
        der = request.whole();
        var parts = request.inside();
        var info = parts.next(DerReader.SEQUENCE);
        signed = info.whole();
        var fields = info.inside();
        fields.next();
        subject = attributes(fields.next(DerReader.SEQUENCE));
        var keyInfo = fields.next(DerReader.SEQUENCE);
        key = keyInfo.whole();
        keyAlgorithm = id(keyInfo.inside().next(DerReader.SEQUENCE).inside());
        alternativeNames =
                fields.hasMore() ? alternativeNames(fields.next(DerReader.CONTEXT_0)) : List.of();
        var algorithm = parts.next(DerReader.SEQUENCE).inside();
        signatureAlgorithm = id(algorithm);
        signatureParameters =
                algorithm.hasMore() ? Optional.of(algorithm.next().whole()) : Optional.empty();
        byte[] bits = parts.next(DerReader.BIT_STRING).bytes();
        // The first byte counts unused bits, of which a signature has none.
        if (bits.length == 0 || bits[0] != 0) {
            throw new IllegalArgumentException(
                    "asn1: syntax error: invalid padding bits in BIT STRING");
        }
        signature = Arrays.copyOfRange(bits, 1, bits.length);
    }

    /**
     * Reads the first block of PEM text.
     *
     * @throws IllegalArgumentException when it holds no request
     */
    public static CertificateRequest parse(byte[] pem) {
        var blocks = PemBlock.all(pem);
        if (blocks.isEmpty() || !blocks.getFirst().type().equals(TYPE)) {
            throw new IllegalArgumentException("PEM block type must be " + TYPE);
        }
        return new CertificateRequest(
                new DerReader(blocks.getFirst().der()).next(DerReader.SEQUENCE));
    }

    private static String id(DerReader reader) {
        return HexFormat.of().formatHex(reader.next(DerReader.OBJECT_ID).bytes());
    }

    private static List<Attribute> attributes(DerReader.Element subject) {
        var attributes = new ArrayList<Attribute>();
        for (var sets = subject.inside(); sets.hasMore(); ) {
            for (var pairs = sets.next(DerReader.SET).inside(); pairs.hasMore(); ) {
                var pair = pairs.next(DerReader.SEQUENCE).inside();
                String id = id(pair);
                var value = pair.next();
                attributes.add(
                        new Attribute(
                                id,
                                new String(
                                        value.bytes(),
                                        value.tag() == BMP_STRING ? UTF_16BE : UTF_8)));
            }
        }
        return List.copyOf(attributes);
    }

    private static List<DerReader.Element> alternativeNames(DerReader.Element requested) {
        var names = new ArrayList<DerReader.Element>();
        for (var attributes = requested.inside(); attributes.hasMore(); ) {
            var attribute = attributes.next(DerReader.SEQUENCE).inside();
            if (!id(attribute).equals(EXTENSIONS)) {
                continue;
            }
            var extensions =
                    attribute.next(DerReader.SET).inside().next(DerReader.SEQUENCE).inside();
            while (extensions.hasMore()) {
                var extension = extensions.next(DerReader.SEQUENCE).inside();
                if (id(extension).equals(ALTERNATIVE_NAMES)) {
                    names.addAll(generalNames(extension));
                }
            }
        }
        return names;
    }

    /**
     * @param extension after its id
     */
    private static List<DerReader.Element> generalNames(DerReader extension) {
        var value = extension.next();
        if (value.tag() == DerReader.BOOLEAN) { // Whether it is critical.
            value = extension.next();
        }
        var all = new ArrayList<DerReader.Element>();
        for (var names = value.inside().next(DerReader.SEQUENCE).inside(); names.hasMore(); ) {
            all.add(names.next());
        }
        return all;
    }

    /** The bytes that were parsed. A signer must use these: PEM readers may pick other blocks. */
    public byte[] der() {
        return der.clone();
    }

    /** The organizations of the subject: the groups that its certificate would bring. */
    public List<String> organizations() {
        return subject.stream()
                .filter(attribute -> attribute.id().equals(ORGANIZATION))
                .map(Attribute::value)
                .toList();
    }

    /** The name of the subject, empty if it has none; of several the last counts, as in Go. */
    public String commonName() {
        return subject.stream()
                .filter(attribute -> attribute.id().equals(COMMON_NAME))
                .map(Attribute::value)
                .reduce("", (_, last) -> last);
    }

    /** Which kinds of other names of the subject it asks for. */
    public Set<AlternativeName> alternativeNames() {
        var kinds = EnumSet.noneOf(AlternativeName.class);
        alternativeNames.forEach(name -> AlternativeName.find(name.tag()).ifPresent(kinds::add));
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
                    AlternativeName.find(name.tag()).flatMap(kind -> host(kind, name.bytes()));
            if (host.isEmpty()) {
                return Optional.empty();
            }
            hosts.add(host.get());
        }
        return Optional.of(List.copyOf(hosts));
    }

    private static Optional<String> host(AlternativeName kind, byte[] value) {
        return switch (kind) {
            case DNS ->
                    Optional.of(new String(value, UTF_8))
                            .filter(name -> Names.dns1123Subdomain(name).isEmpty())
                            .filter(name -> IpAddress.find(name).isEmpty());
            case IP ->
                    value.length == 4 || value.length == 16
                            ? Optional.of(
                                            new IpAddress(
                                                    new BigInteger(1, value),
                                                    value.length * 8,
                                                    false))
                                    .filter(address -> !address.isMapped())
                                    .map(IpAddress::canonical)
                            : Optional.empty();
            case EMAIL, URI -> Optional.empty();
        };
    }

    /**
     * Checks that who asks holds the private key.
     *
     * @throws IllegalArgumentException when the signature is not of the key in the request
     */
    public void requireSignature() {
        String algorithm = SIGNATURE_ALGORITHMS.get(signatureAlgorithm);
        if (algorithm == null || !KEY_ALGORITHMS.containsKey(keyAlgorithm)) {
            throw new IllegalArgumentException(
                    "x509: cannot verify signature: algorithm unimplemented");
        }
        boolean genuine;
        try {
            var verifier = Signature.getInstance(algorithm);
            if (signatureAlgorithm.equals(PSS)) {
                verifier.setParameter(pssParameters());
            }
            verifier.initVerify(publicKey());
            verifier.update(signed);
            genuine = verifier.verify(signature);
        } catch (GeneralSecurityException | IOException _) {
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
        return KeyFactory.getInstance(KEY_ALGORITHMS.get(keyAlgorithm))
                .generatePublic(new X509EncodedKeySpec(key));
    }

    private PSSParameterSpec pssParameters() throws GeneralSecurityException, IOException {
        var parameters = AlgorithmParameters.getInstance("RSASSA-PSS");
        parameters.init(signatureParameters.orElseThrow(IOException::new));
        return parameters.getParameterSpec(PSSParameterSpec.class);
    }
}
