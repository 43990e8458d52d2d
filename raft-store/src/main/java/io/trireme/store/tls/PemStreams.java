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
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.regex.Pattern;

import javax.net.ssl.SSLException;

/** PEM files in the form that Netty reads: ASCII, and keys in PKCS #8. */
public final class PemStreams {
    private static final Pattern TRADITIONAL_KEY =
            Pattern.compile(
                    "-----BEGIN (EC|RSA) PRIVATE KEY-----([^-]*)-----END \\1 PRIVATE KEY-----");

    private PemStreams() {}

    /**
     * Reads a file in UTF-8 or UTF-16, whose key may also be in SEC 1 or PKCS #1.
     *
     * @throws SSLException if the file cannot be read
     */
    public static InputStream of(Path file) throws SSLException {
        try {
            // PEM is ASCII, so all other bytes are a byte order mark or padding of UTF-16.
            String text =
                    Files.readString(file, StandardCharsets.ISO_8859_1)
                            .replaceAll("[^\\x01-\\x7f]", "");
            var key = TRADITIONAL_KEY.matcher(text);
            if (key.find()) {
                text = text.replace(key.group(), pkcs8(key.group(1), key.group(2)));
            }
            return new ByteArrayInputStream(text.getBytes(StandardCharsets.US_ASCII));
        } catch (IOException | IllegalArgumentException e) {
            throw new SSLException("cannot read " + file, e);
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
