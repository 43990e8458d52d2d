package io.trireme.common.pem;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The reader and writer of certificates and keys in PEM (RFC 7468). The message of each {@link
 * IllegalArgumentException} completes the sentence "the file holds …".
 */
public final class Pem {
    private static final List<String> KEY_ALGORITHMS = List.of("EC", "RSA", "EdDSA", "RSASSA-PSS");

    /** DER of the algorithm identifier for RSA: the OID 1.2.840.113549.1.1.1 and NULL. */
    private static final byte[] RSA = HexFormat.of().parseHex("300d06092a864886f70d0101010500");

    /** DER of the OID 1.2.840.10045.2.1. */
    private static final byte[] EC = Der.objectId("2a8648ce3d0201");

    private Pem() {}

    /**
     * Reads a file with one of this class's parsers.
     *
     * @throws IOException if the file cannot be read or parsed; the message names it
     */
    public static <T> T read(Path file, Function<byte[], T> parser) throws IOException {
        try {
            return parser.apply(Files.readAllBytes(file));
        } catch (IllegalArgumentException e) {
            throw new IOException(file + " holds " + e.getMessage(), e);
        }
    }

    /**
     * All certificates, in order.
     *
     * @throws IllegalArgumentException if there is none, or one is unreadable
     */
    public static List<X509Certificate> certificates(byte[] pem) {
        return blocks(pem, "certificate", "CERTIFICATE").stream().map(Pem::certificate).toList();
    }

    /**
     * The first private key that is not encrypted: PKCS #8, PKCS #1 of RSA, or SEC 1 of EC.
     *
     * @throws IllegalArgumentException if there is none, or it is unreadable
     */
    public static PrivateKey privateKey(byte[] pem) {
        return blocks(pem, "private key", ".*PRIVATE KEY").stream()
                .filter(block -> !block.type().startsWith("ENCRYPTED") && !block.hasHeaders())
                .findFirst()
                .map(Pem::parsePrivateKey)
                .orElseThrow(() ->
                        new IllegalArgumentException(
                                "an encrypted private key; decrypt it with: openssl pkey"));
    }

    /**
     * All public keys, in order: SubjectPublicKeyInfo, or PKCS #1 of RSA.
     *
     * @throws IllegalArgumentException if there is none, or one is unreadable
     */
    public static List<PublicKey> publicKeys(byte[] pem) {
        return blocks(pem, "public key", "(RSA )?PUBLIC KEY").stream()
                .map(Pem::parsePublicKey)
                .toList();
    }

    public static String text(List<X509Certificate> certificates) {
        return certificates.stream().map(Pem::text).collect(Collectors.joining());
    }

    public static String text(X509Certificate certificate) {
        try {
            return text("CERTIFICATE", certificate.getEncoded());
        } catch (CertificateEncodingException e) {
            throw new IllegalStateException("a parsed certificate has an encoding", e);
        }
    }

    public static String text(Key key) {
        return text(key instanceof PrivateKey ? "PRIVATE KEY" : "PUBLIC KEY", key.getEncoded());
    }

    public static String text(String type, byte[] der) {
        String base64 = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der);
        return "-----BEGIN " + type + "-----\n" + base64 + "\n-----END " + type + "-----\n";
    }

    /** Reads a PEM file's text. */
    public static String readText(Path file) throws IOException {
        return ascii(Files.readAllBytes(file));
    }

    /** Keeps only ASCII, since comments between the blocks may have any encoding. */
    private static String ascii(byte[] pem) {
        return new String(pem, StandardCharsets.US_ASCII).replaceAll("[\\x00\\P{ASCII}]", "");
    }

    private static List<PemBlock> blocks(byte[] pem, String what, String typePattern) {
        var blocks =
                PemBlock.all(ascii(pem)).stream()
                        .filter(block -> block.type().matches(typePattern))
                        .toList();
        if (blocks.isEmpty()) {
            throw new IllegalArgumentException("no " + what + " in PEM");
        }
        return blocks;
    }

    private static X509Certificate certificate(PemBlock block) {
        try {
            return (X509Certificate)
                    CertificateFactory.getInstance("X.509")
                            .generateCertificate(new ByteArrayInputStream(block.der()));
        } catch (CertificateException | IllegalArgumentException | IndexOutOfBoundsException e) {
            // The JDK throws the last for an empty Ed25519 key.
            throw new IllegalArgumentException("no readable certificate", e);
        }
    }

    private static PrivateKey parsePrivateKey(PemBlock block) {
        return key(
                "private",
                factory -> factory.generatePrivate(new PKCS8EncodedKeySpec(asPkcs8(block.der()))));
    }

    private static PublicKey parsePublicKey(PemBlock block) {
        return key(
                "public",
                factory -> factory.generatePublic(new X509EncodedKeySpec(asKeyInfo(block))));
    }

    private interface KeyParser<K> {
        K parse(KeyFactory factory) throws InvalidKeySpecException;
    }

    private static <K> K key(String kind, KeyParser<K> parser) {
        for (String algorithm : KEY_ALGORITHMS) {
            try {
                return parser.parse(KeyFactory.getInstance(algorithm));
            } catch (InvalidKeySpecException
                    | IllegalArgumentException
                    | IndexOutOfBoundsException _) {
                // The key is damaged, or has another algorithm.
            } catch (GeneralSecurityException e) {
                throw new IllegalStateException("every JDK has " + algorithm, e);
            }
        }
        throw new IllegalArgumentException("no readable " + kind + " key of EC, RSA or EdDSA");
    }

    private static byte[] asKeyInfo(PemBlock block) {
        return block.type().startsWith("RSA")
                ? Der.sequence(RSA, Der.element(Der.BIT_STRING, new byte[1], block.der()))
                : block.der();
    }

    /** The second field shows the format. Go ignores the block's label, so tools get it wrong. */
    private static byte[] asPkcs8(byte[] key) {
        var fields = new Der(key).next(Der.SEQUENCE).inside();
        fields.next();
        return switch (fields.next().tag()) {
            case Der.SEQUENCE -> key;
            // The third field of a SEC 1 key names its curve (RFC 5915).
            case Der.OCTET_STRING ->
                    pkcs8(Der.sequence(EC, fields.next(Der.CONTEXT_0).bytes()), key);
            default -> pkcs8(RSA, key);
        };
    }

    /** PKCS #8 is a key of PKCS #1 or SEC 1, preceded by a version and the algorithm. */
    private static byte[] pkcs8(byte[] algorithm, byte[] key) {
        return Der.sequence(
                Der.element(Der.INTEGER, new byte[1]),
                algorithm,
                Der.element(Der.OCTET_STRING, key));
    }
}
