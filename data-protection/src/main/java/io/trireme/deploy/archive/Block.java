package io.trireme.deploy.archive;

import io.trireme.store.Bytes;
import io.trireme.store.core.ByteReader;
import io.trireme.store.core.ByteWriter;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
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
            return crc(stored, stored.length) == checksum;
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
        return in.getInt() == crc(header, HEADER_BYTES - Integer.BYTES)
                        && block.keys.isPossible()
                        && block.values.isPossible()
                ? Optional.of(block)
                : Optional.empty();
    }

    /** Returns a whole block. */
    static byte[] encode(long after, long last, Instant time, List<ArchivedChange> changes) {
        var keys = new ByteWriter(64 * changes.size());
        var values = new ByteWriter(1024 * changes.size());
        for (ArchivedChange archived : changes) {
            ChangeHistory.Change change = archived.change();
            keys.writeBytes(change.key())
                    .writeSize(archived.revision() - after)
                    .writeSize(time.toEpochMilli() - change.time().toEpochMilli());
            values.writeByte(change.entry().isPresent() ? 1 : 0).writeSize(archived.leaseSeconds());
            change.entry().ifPresent(entry -> ArchivedChange.writeEntry(values, entry));
        }
        var header =
                ByteBuffer.allocate(HEADER_BYTES)
                        .putLong(after)
                        .putLong(last)
                        .putLong(time.toEpochMilli())
                        .putInt(changes.size());
        byte[] storedKeys = deflate(keys.toBytes(), header);
        byte[] storedValues = deflate(values.toBytes(), header);
        header.putInt(crc(header.array(), header.position()));
        return ByteBuffer.allocate(HEADER_BYTES + storedKeys.length + storedValues.length)
                .put(header.array())
                .put(storedKeys)
                .put(storedValues)
                .array();
    }

    /** Compresses a part, and adds its description to the header. */
    private static byte[] deflate(Bytes plain, ByteBuffer header) {
        var out = new ByteArrayOutputStream();
        try (var deflater = new Deflater(Deflater.BEST_SPEED)) {
            deflater.setInput(plain.array());
            deflater.finish();
            byte[] buffer = new byte[16 << 10];
            while (!deflater.finished()) {
                out.write(buffer, 0, deflater.deflate(buffer));
            }
        }
        byte[] stored = out.toByteArray();
        header.putInt(stored.length).putInt(plain.sizeBytes()).putInt(crc(stored, stored.length));
        return stored;
    }

    private static int crc(byte[] bytes, int length) {
        var crc = new CRC32C();
        crc.update(bytes, 0, length);
        return (int) crc.getValue();
    }
}
