package io.trireme.config.pki;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.CharMatcher;
import com.google.common.hash.Hashing;

import io.trireme.common.text.TextFiles;
import io.trireme.config.ConfigException;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;

import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * The AES-256 key that seals the secrets beside a backup. Its file is one line of base64. A sealed
 * message is a nonce followed by the AES-GCM ciphertext and tag.
 */
public final class RecoveryKey {
    public static final String FILE_NAME = "recovery.key";

    private static final int KEY_BYTES = 32;
    private static final int NONCE_BYTES = 12;
    private static final int TAG_BYTES = 16;
    private static final int FILE_BYTES_MAX = 4096;
    private static final SecureRandom RANDOM = new SecureRandom();

    private final SecretKeySpec key;

    RecoveryKey(byte[] key) {
        this.key = new SecretKeySpec(key, "AES");
    }

    /** A key that seals in the same way, for one purpose, derived from an encryption key. */
    public static RecoveryKey derive(EncryptionKey from, String purpose) {
        return new RecoveryKey(
                Hashing.hmacSha256(from.secret()).hashString(purpose, UTF_8).asBytes());
    }

    /** The key's file in a pki-dir, whether it exists or not. */
    public static Path file(Path pkiDir) {
        return pkiDir.resolve(FILE_NAME);
    }

    public static RecoveryKey generate() {
        byte[] key = new byte[KEY_BYTES];
        RANDOM.nextBytes(key);
        return new RecoveryKey(key);
    }

    static void create(Path file) throws IOException {
        generate().write(file);
    }

    /** Creates or replaces a key file, atomically. */
    public void write(Path file) throws IOException {
        PemFiles.write(file, text(), true);
    }

    /** The content of the key's file. */
    public String text() {
        return Base64.getEncoder().encodeToString(key.getEncoded()) + "\n";
    }

    /** The key's public name: the first 16 hexadecimal digits of its SHA-256. */
    public String id() {
        return EncryptionKey.idOf(key.getEncoded());
    }

    /**
     * @throws ConfigException if the file is missing or is not a recovery key
     */
    public static RecoveryKey read(Path file) throws IOException {
        if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
            throw new ConfigException("the recovery key " + file + " is missing or cannot be read");
        }
        return parse(
                Files.size(file) > FILE_BYTES_MAX ? "" : TextFiles.read(file), file.toString());
    }

    /**
     * @param source names the text in the error
     * @throws ConfigException if the text is not a recovery key
     */
    public static RecoveryKey parse(String content, String source) {
        String text = CharMatcher.whitespace().trimFrom(content);
        if (!text.matches("[A-Za-z0-9+/]{43}=")) {
            throw new ConfigException(
                    source + " is not a recovery key, which is one line of 44 base64 characters");
        }
        return new RecoveryKey(Base64.getDecoder().decode(text));
    }

    /** Encrypts a message. The header is authenticated, but is not part of the result. */
    public byte[] seal(byte[] header, byte[] message) {
        byte[] nonce = new byte[NONCE_BYTES];
        RANDOM.nextBytes(nonce);
        return seal(nonce, header, message);
    }

    /**
     * As {@link #seal(byte[], byte[])}, but equal arguments give equal bytes, so that an upload's
     * digest can be computed before it is sent. The nonce is a keyed hash of the arguments, as in
     * SIV (RFC 5297), so different messages get different nonces.
     */
    public byte[] sealRepeatably(byte[] header, byte[] message) {
        byte[] nonceKey =
                Hashing.hmacSha256(key.getEncoded()).hashString("trireme-nonce 1", UTF_8).asBytes();
        byte[] hash =
                Hashing.hmacSha256(nonceKey)
                        .newHasher()
                        .putInt(header.length)
                        .putBytes(header)
                        .putBytes(message)
                        .hash()
                        .asBytes();
        return seal(Arrays.copyOf(hash, NONCE_BYTES), header, message);
    }

    private byte[] seal(byte[] nonce, byte[] header, byte[] message) {
        try {
            byte[] sealed = cipher(Cipher.ENCRYPT_MODE, nonce, header).doFinal(message);
            return ByteBuffer.allocate(NONCE_BYTES + sealed.length).put(nonce).put(sealed).array();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JDK has no AES-GCM", e);
        }
    }

    /** Decrypts a message; empty if it is damaged or was sealed with another key. */
    public Optional<byte[]> unseal(byte[] header, byte[] sealed) {
        if (sealed.length < NONCE_BYTES + TAG_BYTES) {
            return Optional.empty();
        }
        try {
            return Optional.of(
                    cipher(Cipher.DECRYPT_MODE, Arrays.copyOf(sealed, NONCE_BYTES), header)
                            .doFinal(sealed, NONCE_BYTES, sealed.length - NONCE_BYTES));
        } catch (AEADBadTagException _) {
            return Optional.empty();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JDK has no AES-GCM", e);
        }
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof RecoveryKey that && key.equals(that.key);
    }

    @Override
    public int hashCode() {
        return id().hashCode();
    }

    /** The id only, so that no key reaches a log. */
    @Override
    public String toString() {
        return id();
    }

    private Cipher cipher(int mode, byte[] nonce, byte[] header) throws GeneralSecurityException {
        var cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(mode, key, new GCMParameterSpec(TAG_BYTES * Byte.SIZE, nonce));
        cipher.updateAAD(header);
        return cipher;
    }
}
