package io.trireme.protection.archive;

import io.trireme.store.Bytes;
import io.trireme.store.core.ByteReader;

import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;

/**
 * The header of a block, which holds all changes of a stretch of revisions. The keys and the values
 * follow it and are compressed apart, so a search reads only the keys.
 */
record Block(long after, long last, Instant time, int count, Part keys, Part values) {
    static final int HEADER_BYTES = 3 * Long.BYTES + 8 * Integer.BYTES;

    /** Deflate encodes at most 258 bytes in two bits (RFC 1951). */
    private static final long EXPANSION_MAX = 1032;

    /** A compressed part of a block. */
    record Part(int sizeBytes, int plainBytes, int checksum) {
        private static Part read(ByteBuffer in) {
            return new Part(in.getInt(), in.getInt(), in.getInt());
        }

        private boolean isPossible() {
            return plainBytes >= 0 && plainBytes <= EXPANSION_MAX * sizeBytes;
        }

        boolean matches(byte[] stored) {
            return crc(ByteBuffer.wrap(stored)) == checksum;
        }

        /** Empty if the bytes are not this part. */
        Optional<ByteReader> inflate(byte[] stored) {
            if (!matches(stored)) {
                return Optional.empty();
            }
            try (var inflater = new Inflater()) {
                inflater.setInput(stored);
                byte[] plain = new byte[plainBytes];
                return inflater.inflate(plain) == plainBytes
                        ? Optional.of(new ByteReader(Bytes.wrap(plain)))
                        : Optional.empty();
            } catch (DataFormatException _) {
                return Optional.empty();
            }
        }
    }

    long sizeBytes() {
        return (long) HEADER_BYTES + keys.sizeBytes + values.sizeBytes;
    }

    /** Empty if the checksum is wrong or a size is impossible. */
    static Optional<Block> parse(byte[] header) {
        var in = ByteBuffer.wrap(header);
        var block =
                new Block(
                        in.getLong(),
                        in.getLong(),
                        Instant.ofEpochMilli(in.getLong()),
                        in.getInt(),
                        Part.read(in),
                        Part.read(in));
        return in.getInt() == crc(in.slice(0, HEADER_BYTES - Integer.BYTES))
                        && block.keys.isPossible()
                        && block.values.isPossible()
                ? Optional.of(block)
                : Optional.empty();
    }

    byte[] header() {
        var out =
                ByteBuffer.allocate(HEADER_BYTES)
                        .putLong(after)
                        .putLong(last)
                        .putLong(time.toEpochMilli())
                        .putInt(count);
        for (Part part : List.of(keys, values)) {
            out.putInt(part.sizeBytes).putInt(part.plainBytes).putInt(part.checksum);
        }
        return out.putInt(crc(out.slice(0, out.position()))).array();
    }

    static int crc(ByteBuffer bytes) {
        var crc = new CRC32C();
        crc.update(bytes);
        return (int) crc.getValue();
    }
}
