package io.trireme.config.pki;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.config.ConfigException;

import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.Base64;
import java.util.Optional;

import javax.crypto.KEM;

/**
 * A message that only the holder of one private key can open: X25519 with DHKEM (RFC 9180), then
 * AES-GCM. All parts are base64.
 */
public record Envelope(String encapsulation, String sealed) {
    private static final String CURVE = "X25519";
    private static final String MECHANISM = "DHKEM";

    /** A key pair for one rotation. */
    public record Recipient(String publicKey, String privateKey) {
        public static Recipient generate() {
            try {
                KeyPair pair = KeyPairGenerator.getInstance(CURVE).generateKeyPair();
                return new Recipient(
                        encode(pair.getPublic().getEncoded()),
                        encode(pair.getPrivate().getEncoded()));
            } catch (GeneralSecurityException e) {
                throw new IllegalStateException("this JDK has no X25519", e);
            }
        }

        /** Never the private key. */
        @Override
        public String toString() {
            return publicKey;
        }
    }

    /**
     * @param context is authenticated, and must be given again to open the envelope
     * @throws ConfigException if the key is not one of a {@link Recipient}
     */
    public static Envelope seal(String publicKey, String context, byte[] message) {
        try {
            var key =
                    KeyFactory.getInstance(CURVE)
                            .generatePublic(new X509EncodedKeySpec(decode(publicKey)));
            var shared = KEM.getInstance(MECHANISM).newEncapsulator(key).encapsulate();
            return new Envelope(
                    encode(shared.encapsulation()),
                    encode(
                            new RecoveryKey(shared.key().getEncoded())
                                    .seal(context.getBytes(UTF_8), message)));
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new ConfigException("a server's public key is unusable: " + e.getMessage(), e);
        }
    }

    /** Empty if it is damaged, or is for another recipient or context. */
    public Optional<byte[]> open(Recipient recipient, String context) {
        try {
            var key =
                    KeyFactory.getInstance(CURVE)
                            .generatePrivate(
                                    new PKCS8EncodedKeySpec(decode(recipient.privateKey())));
            var shared =
                    KEM.getInstance(MECHANISM)
                            .newDecapsulator(key)
                            .decapsulate(decode(encapsulation));
            return new RecoveryKey(shared.getEncoded())
                    .unseal(context.getBytes(UTF_8), decode(sealed));
        } catch (GeneralSecurityException | IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    private static String encode(byte[] bytes) {
        return Base64.getEncoder().encodeToString(bytes);
    }

    private static byte[] decode(String text) {
        return Base64.getDecoder().decode(text);
    }
}
