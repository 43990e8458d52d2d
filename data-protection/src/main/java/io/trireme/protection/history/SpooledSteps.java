package io.trireme.protection.history;

import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.trireme.api.codec.Json;

import tools.jackson.databind.JsonNode;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.AbstractList;

import javax.crypto.Cipher;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * The steps of a plan, in a temporary file, because they may be as large as the store. They include
 * Secrets, so the file is encrypted with a key that only this object has. One thread uses it.
 */
final class SpooledSteps extends AbstractList<UndeletePlan.Step> implements Closeable {
    private final FileChannel file;
    private final SecretKeySpec key;
    private final long[] offsets;

    /** Zero for a step that has not arrived. */
    private final int[] lengths;

    private int arrived;

    private SpooledSteps(FileChannel file, SecretKeySpec key, int total) {
        this.file = file;
        this.key = key;
        this.offsets = new long[total];
        this.lengths = new int[total];
    }

    static SpooledSteps open(int total) throws IOException {
        var key = new byte[32];
        new SecureRandom().nextBytes(key);
        return new SpooledSteps(
                FileChannel.open(
                        Files.createTempFile("trireme-undelete-", ""),
                        READ,
                        WRITE,
                        DELETE_ON_CLOSE),
                new SecretKeySpec(key, "AES"),
                total);
    }

    /** Stores the JSON of a step. Steps may arrive in any order. */
    void put(int index, JsonNode step) throws IOException {
        if (index < 0 || index >= size() || lengths[index] != 0) {
            throw new IOException("the plan has an unexpected step " + index);
        }
        byte[] bytes = crypt(Cipher.ENCRYPT_MODE, index, Json.write(step));
        offsets[index] = file.size();
        lengths[index] = bytes.length;
        try {
            Channels.newOutputStream(file.position(offsets[index])).write(bytes);
        } catch (IOException e) {
            throw new IOException(
                    "cannot keep the plan in %s: %s"
                            .formatted(System.getProperty("java.io.tmpdir"), e.getMessage()),
                    e);
        }
        arrived++;
    }

    int arrived() {
        return arrived;
    }

    @Override
    public UndeletePlan.Step get(int index) {
        try {
            byte[] bytes =
                    Channels.newInputStream(file.position(offsets[index]))
                            .readNBytes(lengths[index]);
            return UndeletePlan.Step.of(
                    Json.parseWrapped(crypt(Cipher.DECRYPT_MODE, index, bytes)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Each step has a range of the counter to itself. */
    private byte[] crypt(int mode, int index, byte[] bytes) {
        try {
            var cipher = Cipher.getInstance("AES/CTR/NoPadding");
            cipher.init(
                    mode, key, new IvParameterSpec(ByteBuffer.allocate(16).putInt(index).array()));
            return cipher.doFinal(bytes);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public int size() {
        return offsets.length;
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
