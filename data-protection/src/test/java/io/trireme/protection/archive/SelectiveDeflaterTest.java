package io.trireme.protection.archive;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.zip.InflaterInputStream;

final class SelectiveDeflaterTest {
    private final Random random = new Random(1);

    private byte[] ciphertext(int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }

    private static byte[] text(int lines) {
        return "{\"kind\":\"Pod\"}\n".repeat(lines).getBytes(StandardCharsets.UTF_8);
    }

    /** Returns the stream's size, after the reader of every release has restored the pieces. */
    private static int roundTrip(List<byte[]> pieces) throws IOException {
        var plain = new ByteArrayOutputStream();
        var stream = new ByteArrayOutputStream();
        try (var deflater = new SelectiveDeflater(stream)) {
            for (byte[] piece : pieces) {
                plain.write(piece);
                deflater.write(Arrays.copyOf(piece, piece.length + 1), piece.length);
            }
            deflater.finish();
        }
        try (var in = new InflaterInputStream(new ByteArrayInputStream(stream.toByteArray()))) {
            assertArrayEquals(plain.toByteArray(), in.readAllBytes());
        }
        return stream.size();
    }

    @Test
    void anyMixtureIsAZlibStream() throws IOException {
        for (int round = 0; round < 100; round++) {
            var pieces = new ArrayList<byte[]>();
            for (int i = 0; i < round % 12; i++) {
                int length = random.nextInt(1 << random.nextInt(12, 18));
                pieces.add(
                        switch (random.nextInt(4)) {
                            case 0 -> text(length / 15);
                            case 1 -> Base64.getEncoder().encode(ciphertext(length));
                            case 2 -> ciphertext(length / 4096 * 4096);
                            default -> ciphertext(length);
                        });
            }
            roundTrip(pieces);
        }
    }

    @Test
    void ciphertextIsNotSearchedForRepetitions() throws IOException {
        assertEquals(81_920, roundTrip(Collections.nCopies(10, ciphertext(8192))), 100);
    }

    @Test
    void textBetweenCiphertextIsCompressed() throws IOException {
        byte[] base64 = Base64.getEncoder().encode(ciphertext(100_000));
        assertTrue(
                roundTrip(List.of(ciphertext(50_000), text(10_000), base64, ciphertext(50_000)))
                        < 210_000);
    }
}
