package io.trireme.protection.encryption;

import io.trireme.config.pki.EncryptionKey;
import io.trireme.store.Bytes;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Optional;

import javax.crypto.BadPaddingException;
import javax.crypto.Cipher;
import javax.crypto.IllegalBlockSizeException;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * One named key with its algorithm. A stored value is {@code k8s:enc:ALGORITHM:v1:NAME:}, a random
 * nonce and the ciphertext, as in Kubernetes. Thread-safe.
 */
final class Provider {
    private static final Bytes MARKER = Bytes.utf8("k8s:enc:");
    private static final int TAG_BYTES = 16;
    private static final SecureRandom RANDOM = new SecureRandom();

    /** Named as in an EncryptionConfiguration. */
    enum Algorithm {
        aesgcm(12),
        aescbc(16),
        secretbox(24);

        private final int nonceBytes;

        Algorithm(int nonceBytes) {
            this.nonceBytes = nonceBytes;
        }
    }

    private final Algorithm algorithm;
    private final SecretKeySpec key;
    private final Bytes prefix;
    private final String id;
    private final CipherPool ciphers;

    Provider(Algorithm algorithm, String name, byte[] secret) {
        this.algorithm = algorithm;
        this.key = new SecretKeySpec(secret, "AES");
        this.prefix = Bytes.utf8("k8s:enc:" + algorithm + ":v1:" + name + ":");
        this.id = algorithm + ":" + name + ":" + EncryptionKey.idOf(secret);
        this.ciphers =
                new CipherPool(
                        algorithm == Algorithm.aescbc
                                ? "AES/CBC/PKCS5Padding"
                                : "AES/GCM/NoPadding");
    }

    static boolean isEncrypted(Bytes value) {
        return value.startsWith(MARKER);
    }

    /** The algorithm, the name and a fingerprint of the key. */
    String id() {
        return id;
    }

    /** Whether a stored value has this provider's algorithm and name. */
    boolean matches(Bytes stored) {
        return stored.startsWith(prefix);
    }

    /** AES-GCM authenticates the storage key, so a value cannot be moved to another one. */
    Bytes encrypt(Bytes storageKey, Bytes plain) {
        byte[] nonce = new byte[algorithm.nonceBytes];
        RANDOM.nextBytes(nonce);
        int start = prefix.sizeBytes() + nonce.length;
        try {
            if (algorithm == Algorithm.secretbox) {
                byte[] sealed = Secretbox.seal(key.getEncoded(), nonce, plain.array());
                return Bytes.wrap(
                        ByteBuffer.allocate(start + sealed.length)
                                .put(prefix.array())
                                .put(nonce)
                                .put(sealed)
                                .array());
            }
            Cipher cipher = takeCipher(Cipher.ENCRYPT_MODE, nonce, storageKey);
            byte[] stored = new byte[start + cipher.getOutputSize(plain.sizeBytes())];
            ByteBuffer.wrap(stored).put(prefix.array()).put(nonce);
            int end = start + cipher.doFinal(plain.array(), 0, plain.sizeBytes(), stored, start);
            ciphers.release(cipher);
            return Bytes.wrap(end == stored.length ? stored : Arrays.copyOf(stored, end));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JDK cannot encrypt with " + algorithm, e);
        }
    }

    /** Empty if the value is damaged or belongs to another key. */
    Optional<Bytes> decrypt(Bytes storageKey, Bytes stored) {
        int start = prefix.sizeBytes() + algorithm.nonceBytes;
        if (!matches(stored) || stored.sizeBytes() < start + TAG_BYTES) {
            return Optional.empty();
        }
        byte[] nonce = Arrays.copyOfRange(stored.array(), prefix.sizeBytes(), start);
        if (algorithm == Algorithm.secretbox) {
            return Secretbox.open(key.getEncoded(), nonce, stored.array(), start).map(Bytes::wrap);
        }
        try {
            Cipher cipher = takeCipher(Cipher.DECRYPT_MODE, nonce, storageKey);
            byte[] plain = cipher.doFinal(stored.array(), start, stored.sizeBytes() - start);
            ciphers.release(cipher);
            return Optional.of(Bytes.wrap(plain));
        } catch (BadPaddingException | IllegalBlockSizeException _) {
            return Optional.empty();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JDK cannot decrypt with " + algorithm, e);
        }
    }

    /** Whether {@link #decrypt} detects every damaged value. */
    boolean isAuthenticated() {
        return algorithm != Algorithm.aescbc;
    }

    private Cipher takeCipher(int mode, byte[] nonce, Bytes storageKey)
            throws GeneralSecurityException {
        Cipher cipher = ciphers.take();
        if (algorithm == Algorithm.aescbc) {
            cipher.init(mode, key, new IvParameterSpec(nonce));
        } else {
            cipher.init(mode, key, new GCMParameterSpec(TAG_BYTES * Byte.SIZE, nonce));
            cipher.updateAAD(storageKey.array());
        }
        return cipher;
    }
}
