package io.trireme.api.pem;

import static io.trireme.api.pem.DerWriter.tagged;

import io.trireme.api.text.TextFiles;

import java.io.ByteArrayInputStream;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads certificates and keys from PEM text (RFC 7468). What is refused is said in words that go on
 * after "the file holds".
 */
public final class Pem {
    private static final Pattern BLOCK =
            Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----([^-]*)-----END \\1-----");
    private static final List<String> KEY_ALGORITHMS = List.of("EC", "RSA", "Ed25519");

    /** DER of the algorithm identifier for RSA: the OID 1.2.840.113549.1.1.1 and NULL. */
    private static final String RSA_ALGORITHM = "300d06092a864886f70d0101010500";

    /** DER of the OID 1.2.840.10045.2.1. */
    private static final String EC_OID = "06072a8648ce3d0201";

    private static final String NO_CERTIFICATE = "no readable certificate";
    private static final String NO_KEY =
            "no readable private key of " + String.join(", ", KEY_ALGORITHMS);
    private static final String NO_PUBLIC_KEY =
            "no readable public key of " + String.join(", ", KEY_ALGORITHMS);

    private Pem() {}

    /**
     * All certificates, in order.
     *
     * @throws IllegalArgumentException when there is none or one is unreadable
     */
    public static List<X509Certificate> certificates(byte[] pem) {
        var certificates = new ArrayList<X509Certificate>();
        try {
            var factory = CertificateFactory.getInstance("X.509");
            for (var block = blocks(pem); block.find(); ) {
                if (block.group(1).equals("CERTIFICATE")) {
                    var der = new ByteArrayInputStream(decode(block.group(2), NO_CERTIFICATE));
                    certificates.add((X509Certificate) factory.generateCertificate(der));
                }
            }
        } catch (CertificateException | IndexOutOfBoundsException e) {
            // The JDK throws the latter for an empty Ed25519 key.
            throw new IllegalArgumentException(NO_CERTIFICATE, e);
        }
        if (certificates.isEmpty()) {
            throw new IllegalArgumentException("no certificate in PEM");
        }
        return List.copyOf(certificates);
    }

    /**
     * The first private key: PKCS #8 of EC, RSA or Ed25519, PKCS #1 of RSA, or SEC 1 of EC.
     *
     * @throws IllegalArgumentException when there is none that can be read
     */
    public static PrivateKey privateKey(byte[] pem) {
        for (var block = blocks(pem); block.find(); ) {
            if (block.group(1).endsWith("PRIVATE KEY") && !block.group(1).startsWith("ENCRYPTED")) {
                return pkcs8(asPkcs8(decode(block.group(2), NO_KEY)));
            }
        }
        throw new IllegalArgumentException(
                TextFiles.decode(pem).contains("ENCRYPTED")
                        ? "an encrypted private key; decrypt it with: openssl pkey"
                        : "no private key in PEM");
    }

    /**
     * All public keys (SubjectPublicKeyInfo of EC, RSA or Ed25519, or PKCS #1 of RSA), in order.
     *
     * @throws IllegalArgumentException when there is none or one is unreadable
     */
    public static List<PublicKey> publicKeys(byte[] pem) {
        var keys = new ArrayList<PublicKey>();
        for (var block = blocks(pem); block.find(); ) {
            if (block.group(1).equals("PUBLIC KEY")) {
                keys.add(publicKey(decode(block.group(2), NO_PUBLIC_KEY)));
            } else if (block.group(1).equals("RSA PUBLIC KEY")) {
                byte[] bits =
                        tagged(
                                DerReader.BIT_STRING,
                                new byte[1],
                                decode(block.group(2), NO_PUBLIC_KEY));
                keys.add(
                        publicKey(
                                tagged(
                                        DerReader.SEQUENCE,
                                        HexFormat.of().parseHex(RSA_ALGORITHM),
                                        bits)));
            }
        }
        if (keys.isEmpty()) {
            throw new IllegalArgumentException("no public key in PEM");
        }
        return List.copyOf(keys);
    }

    private static PublicKey publicKey(byte[] der) {
        for (var algorithm : KEY_ALGORITHMS) {
            try {
                return KeyFactory.getInstance(algorithm)
                        .generatePublic(new X509EncodedKeySpec(der));
            } catch (InvalidKeySpecException | IndexOutOfBoundsException _) {
                // The key is empty, or has another algorithm.
            } catch (GeneralSecurityException e) {
                throw new IllegalStateException("every JDK knows " + algorithm, e);
            }
        }
        throw new IllegalArgumentException(NO_PUBLIC_KEY);
    }

    private static PrivateKey pkcs8(byte[] der) {
        for (var algorithm : KEY_ALGORITHMS) {
            try {
                return KeyFactory.getInstance(algorithm)
                        .generatePrivate(new PKCS8EncodedKeySpec(der));
            } catch (InvalidKeySpecException _) {
                // A key of another algorithm; the next one tries.
            } catch (GeneralSecurityException e) {
                throw new IllegalStateException("every JDK knows " + algorithm, e);
            }
        }
        throw new IllegalArgumentException(NO_KEY);
    }

    /** PKCS #8 is a key of PKCS #1 or SEC 1, preceded by a version and the algorithm. */
    private static byte[] wrap(byte[] algorithm, byte[] key) {
        byte[] version = {2, 1, 0};
        return tagged(DerReader.SEQUENCE, version, algorithm, tagged(DerReader.OCTET_STRING, key));
    }

    /** The second field tells the format. Go ignores the block's label, so tools get it wrong. */
    private static byte[] asPkcs8(byte[] key) {
        try {
            var fields = new DerReader(key).next(DerReader.SEQUENCE).inside();
            fields.next();
            return switch (fields.next().tag()) {
                case DerReader.SEQUENCE -> key;
                case DerReader.OCTET_STRING -> {
                    // The third field of a SEC 1 key names its curve (RFC 5915).
                    byte[] curve = fields.next(DerReader.CONTEXT_0).bytes();
                    yield wrap(
                            tagged(DerReader.SEQUENCE, HexFormat.of().parseHex(EC_OID), curve),
                            key);
                }
                default -> wrap(HexFormat.of().parseHex(RSA_ALGORITHM), key);
            };
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(NO_KEY, e);
        }
    }

    static Matcher blocks(byte[] pem) {
        return BLOCK.matcher(TextFiles.decode(pem));
    }

    private static byte[] decode(String base64, String refusal) {
        try {
            return Base64.getMimeDecoder().decode(base64);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(refusal, e);
        }
    }
}
