package io.trireme.protection.archive;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.Adler32;
import java.util.zip.Deflater;

/**
 * The writer of a zlib stream (RFC 1950) that copies ciphertext into stored blocks and compresses
 * the rest. zlib would store it too, but only after a costly search for repetitions. One thread.
 */
final class SelectiveDeflater implements AutoCloseable {
    /** Deflate with a window of 32 KiB, at the fastest level. */
    private static final byte[] HEADER = {0x78, 0x01};

    private static final int SLICE_BYTES = 4 << 10;
    private static final int SAMPLES = 128;

    /** So many random bytes have about 100 different values, and Base64 has at most 65. */
    private static final int RANDOM_VALUES_MIN = 84;

    private static final int STORED_BYTES_MAX = 0xffff;

    private final OutputStream out;
    private final Deflater deflater = new Deflater(Deflater.BEST_SPEED, true);
    private final Adler32 checksum = new Adler32();
    private final byte[] buffer = new byte[16 << 10];
    private boolean compressing;

    SelectiveDeflater(OutputStream out) throws IOException {
        this.out = out;
        out.write(HEADER);
    }

    /** Writes the first bytes of an array. Less than 4 KiB at once are always compressed. */
    void write(byte[] bytes, int length) throws IOException {
        // In slices: only after many calls does the JIT compiler use vector instructions for it.
        for (int from = 0; from < length; from += SLICE_BYTES) {
            checksum.update(bytes, from, Math.min(SLICE_BYTES, length - from));
        }
        for (int from = 0; from < length; ) {
            int to = from;
            while (length - to >= SLICE_BYTES && looksRandom(bytes, to)) {
                to += SLICE_BYTES;
            }
            if (to > from) {
                store(bytes, from, to);
            } else {
                to += Math.min(SLICE_BYTES, length - from);
                compress(bytes, from, to);
            }
            from = to;
        }
    }

    private static boolean looksRandom(byte[] bytes, int from) {
        long[] seen = new long[256 / Long.SIZE];
        for (int i = 0; i < SLICE_BYTES; i += SLICE_BYTES / SAMPLES) {
            int value = bytes[from + i] & 0xff;
            seen[value / Long.SIZE] |= 1L << (value % Long.SIZE);
        }
        int values = 0;
        for (long bits : seen) {
            values += Long.bitCount(bits);
        }
        return values >= RANDOM_VALUES_MIN;
    }

    private void compress(byte[] bytes, int from, int to) throws IOException {
        compressing = true;
        deflater.setInput(bytes, from, to - from);
        while (!deflater.needsInput()) {
            drain(Deflater.NO_FLUSH);
        }
    }

    private void store(byte[] bytes, int from, int to) throws IOException {
        // A full flush ends at a whole byte, and nothing after it refers to earlier data.
        while (compressing) {
            compressing = drain(Deflater.FULL_FLUSH) == buffer.length;
        }
        for (int at = from; at < to; at += STORED_BYTES_MAX) {
            int length = Math.min(STORED_BYTES_MAX, to - at);
            // RFC 1951, 3.2.4.
            out.write(
                    ByteBuffer.allocate(1 + 2 * Short.BYTES)
                            .order(ByteOrder.LITTLE_ENDIAN)
                            .put((byte) 0)
                            .putShort((short) length)
                            .putShort((short) ~length)
                            .array());
            out.write(bytes, at, length);
        }
    }

    private int drain(int flush) throws IOException {
        int count = deflater.deflate(buffer, 0, buffer.length, flush);
        out.write(buffer, 0, count);
        return count;
    }

    /** Ends the zlib stream, and leaves the output open. */
    void finish() throws IOException {
        deflater.finish();
        while (!deflater.finished()) {
            drain(Deflater.NO_FLUSH);
        }
        out.write(ByteBuffer.allocate(Integer.BYTES).putInt((int) checksum.getValue()).array());
    }

    @Override
    public void close() {
        deflater.close();
    }
}
