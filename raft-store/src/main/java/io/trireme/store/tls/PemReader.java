package io.trireme.store.tls;

import org.bouncycastle.asn1.ASN1Primitive;
import org.bouncycastle.asn1.DERNull;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.sec.ECPrivateKey;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;

import javax.net.ssl.SSLException;

/** Reads PEM files in UTF-8 or UTF-16, with keys in PKCS #8, SEC 1 or PKCS #1. */
public final class PemReader {
    private static final Pattern TRADITIONAL_KEY =
            Pattern.compile(
                    "-----BEGIN (EC|RSA) PRIVATE KEY-----([^-]*)-----END \\1 PRIVATE KEY-----");

    private PemReader() {}

    /** The file as ASCII, with its key in PKCS #8. */
    private static String text(Path file) throws SSLException {
        try {
            // PEM is ASCII, so all other bytes are a byte order mark or padding of UTF-16.
            String text =
                    Files.readString(file, StandardCharsets.ISO_8859_1)
                            .replaceAll("[^\\x01-\\x7f]", "");
            var key = TRADITIONAL_KEY.matcher(text);
            if (key.find()) {
                text = text.replace(key.group(), pkcs8(key.group(1), key.group(2)));
            }
            return text;
        } catch (IOException | IllegalArgumentException e) {
            throw new SSLException("cannot read " + file, e);
        }
    }

    /**
     * The certificates of a file, in order.
     *
     * @throws SSLException if the file cannot be read, or has none
     */
    public static List<X509Certificate> certificates(Path file) throws SSLException {
        try {
            var factory = CertificateFactory.getInstance("X.509");
            var found = new ArrayList<X509Certificate>();
            for (byte[] der : blocks(file, "CERTIFICATE")) {
                found.add(
                        (X509Certificate)
                                factory.generateCertificate(new ByteArrayInputStream(der)));
            }
            return found;
        } catch (CertificateException | IndexOutOfBoundsException e) {
            // The JDK throws the latter for an empty Ed25519 key.
            throw new SSLException(file + " has an unreadable certificate", e);
        }
    }

    /**
     * The first private key of a file. Netty's reader would load all of Bouncy Castle's provider.
     *
     * @throws SSLException if the file cannot be read, or has none
     */
    public static PrivateKey key(Path file) throws SSLException {
        var encoded = new PKCS8EncodedKeySpec(blocks(file, "PRIVATE KEY").getFirst());
        var failure = new SSLException(file + " has no readable private key");
        for (String algorithm : List.of("EC", "RSA", "EdDSA", "RSASSA-PSS")) {
            try {
                return KeyFactory.getInstance(algorithm).generatePrivate(encoded);
            } catch (GeneralSecurityException e) {
                failure.addSuppressed(e);
            }
        }
        throw failure;
    }

    /** The contents of the blocks whose label ends with the type. */
    private static List<byte[]> blocks(Path file, String type) throws SSLException {
        var block = Pattern.compile("-----BEGIN [A-Z0-9 ]*" + type + "-----([^-]*)-----END");
        try {
            List<byte[]> found =
                    block.matcher(text(file))
                            .results()
                            .map(match -> Base64.getMimeDecoder().decode(match.group(1)))
                            .toList();
            if (found.isEmpty()) {
                throw new SSLException(file + " has no " + type + " block");
            }
            return found;
        } catch (IllegalArgumentException e) {
            throw new SSLException(file + " has a damaged " + type + " block", e);
        }
    }

    private static String pkcs8(String type, String base64) throws IOException {
        var key = ASN1Primitive.fromByteArray(Base64.getMimeDecoder().decode(base64));
        if (key == null) {
            throw new IOException("the key is empty");
        }
        var algorithm =
                type.equals("EC")
                        ? new AlgorithmIdentifier(
                                X9ObjectIdentifiers.id_ecPublicKey,
                                ECPrivateKey.getInstance(key).getParametersObject())
                        : new AlgorithmIdentifier(
                                PKCSObjectIdentifiers.rsaEncryption, DERNull.INSTANCE);
        return "-----BEGIN PRIVATE KEY-----\n%s\n-----END PRIVATE KEY-----"
                .formatted(
                        Base64.getMimeEncoder()
                                .encodeToString(new PrivateKeyInfo(algorithm, key).getEncoded()));
    }
}
