package io.trireme.protection.archive;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.config.pki.RecoveryKey;
import io.trireme.config.pki.RecoveryKeys;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Optional;

/**
 * The form of every off-site file: a header line, then chunks sealed with the recovery key. A chunk
 * is bound to the file's name and its position, and only the last is short, so a file cannot be
 * renamed, reordered or cut unnoticed.
 */
final class SealedFile {
    static final String SUFFIX = ".sealed";

    private static final byte[] HEADER = "trireme-archive-sealed 1\n".getBytes(UTF_8);
    private static final int CHUNK_BYTES = 64 << 10;

    /** The nonce and the tag. */
    private static final int OVERHEAD_BYTES = 28;

    private SealedFile() {}

    static long sizeBytes(long plainBytes) {
        return HEADER.length + plainBytes + (plainBytes / CHUNK_BYTES + 1) * OVERHEAD_BYTES;
    }

    static InputStream seal(InputStream plain, String name, RecoveryKey key) {
        return new Chunks(
                plain,
                HEADER,
                CHUNK_BYTES,
                (index, chunk) -> key.sealRepeatably(context(name, index), chunk));
    }

    /** The stream throws {@link DamagedFileException} before it returns a byte that is wrong. */
    static InputStream unseal(InputStream sealed, String name, RecoveryKeys keys)
            throws IOException {
        try {
            DamagedFileException.requireHeader(name, HEADER, sealed.readNBytes(HEADER.length));
        } catch (IOException e) {
            sealed.close();
            throw e;
        }
        // A key that has failed is not tried again on each chunk.
        var candidates = new ArrayDeque<>(keys.all());
        return new Chunks(
                sealed,
                new byte[0],
                CHUNK_BYTES + OVERHEAD_BYTES,
                (index, chunk) -> {
                    for (; !candidates.isEmpty(); candidates.remove()) {
                        Optional<byte[]> plain =
                                candidates.element().unseal(context(name, index), chunk);
                        if (plain.isPresent()) {
                            return plain.get();
                        }
                    }
                    throw new DamagedFileException(name);
                });
    }

    private static byte[] context(String name, long index) {
        return (new String(HEADER, UTF_8) + name + "\n" + index).getBytes(UTF_8);
    }

    private interface Transform {
        byte[] apply(long index, byte[] chunk) throws IOException;
    }

    /** Transforms a stream chunk by chunk, up to the first short one. */
    private static final class Chunks extends InputStream {
        private final InputStream in;
        private final int chunkBytes;
        private final Transform transform;
        private ByteBuffer ready;
        private long index;
        private boolean ended;

        Chunks(InputStream in, byte[] first, int chunkBytes, Transform transform) {
            this.in = in;
            this.ready = ByteBuffer.wrap(first);
            this.chunkBytes = chunkBytes;
            this.transform = transform;
        }

        @Override
        public int read() throws IOException {
            return fill() ? ready.get() & 0xff : -1;
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            if (length > 0 && !fill()) {
                return -1;
            }
            int count = Math.min(length, ready.remaining());
            ready.get(into, offset, count);
            return count;
        }

        private boolean fill() throws IOException {
            if (!ready.hasRemaining() && !ended) {
                byte[] chunk = in.readNBytes(chunkBytes);
                ready = ByteBuffer.wrap(transform.apply(index++, chunk));
                ended = chunk.length < chunkBytes;
            }
            return ready.hasRemaining();
        }

        @Override
        public void close() throws IOException {
            in.close();
        }
    }
}
