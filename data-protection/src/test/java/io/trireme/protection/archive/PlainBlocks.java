package io.trireme.protection.archive;

import static com.google.common.primitives.Bytes.concat;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.hash.Hashing;

import io.trireme.store.Bytes;
import io.trireme.store.KeyValue;
import io.trireme.store.LeaseId;
import io.trireme.store.Revision;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.zip.DeflaterInputStream;
import java.util.zip.InflaterOutputStream;

/**
 * Blocks in a form that a test can alter: the header, and then both parts uncompressed. A stored
 * size of zero stands for the true size.
 */
final class PlainBlocks {
    // Positions in the header. A part has its stored size, its plain size and its checksum.
    static final int COUNT = 24;
    static final int KEYS = 28;
    static final int VALUES = 40;

    private static final ArchiveFile SEGMENT =
            new ArchiveFile(ArchiveFile.Kind.CHANGES, 1, 3, Instant.EPOCH, 0);

    private PlainBlocks() {}

    static byte[] encode(long after, long last, Instant time, List<ArchivedChange> changes)
            throws IOException {
        ByteBuffer block = new BlockEncoder().encode(after, last, time, changes);
        byte[] bytes = new byte[block.remaining()];
        block.get(bytes);
        return bytes;
    }

    /** A put of the key {@code a} at revision 2, and its deletion at revision 3. */
    static byte[] sample() throws IOException {
        Bytes key = Bytes.utf8("a");
        var put = new KeyValue(key, key, new Revision(2), new Revision(2), 1, new LeaseId(7));
        var stored =
                new ByteArrayInputStream(
                        encode(
                                1,
                                3,
                                Instant.EPOCH,
                                List.of(
                                        new ArchivedChange(
                                                new ChangeHistory.Change(
                                                        key,
                                                        new Revision(2),
                                                        Instant.EPOCH,
                                                        Optional.of(put)),
                                                60),
                                        new ArchivedChange(
                                                new ChangeHistory.Change(
                                                        key,
                                                        new Revision(3),
                                                        Instant.EPOCH,
                                                        Optional.empty()),
                                                0))));
        byte[] header = stored.readNBytes(Block.HEADER_BYTES);
        var plain = new ByteArrayOutputStream();
        plain.write(header);
        for (int part : List.of(KEYS, VALUES)) {
            try (var out = new InflaterOutputStream(plain)) {
                out.write(stored.readNBytes(ByteBuffer.wrap(header).getInt(part)));
            }
        }
        return ByteBuffer.wrap(plain.toByteArray()).putInt(KEYS, 0).putInt(VALUES, 0).array();
    }

    /** Writes a segment of this block with correct checksums, and reads it. */
    static List<ArchivedChange> read(byte[] plain, Path directory) throws IOException {
        var changes = new ArrayList<ArchivedChange>();
        try (var reader =
                new SegmentReader(
                        Files.write(directory.resolve("segment"), segment(plain)), SEGMENT)) {
            while (reader.next()) {
                changes.addAll(reader.changes(Follower.ALL));
                assertEquals(reader.block().sizeBytes(), reader.stored().length);
            }
        }
        return changes;
    }

    private static byte[] segment(byte[] plain) throws IOException {
        var in = new ByteArrayInputStream(plain);
        var header = ByteBuffer.allocate(Block.HEADER_BYTES).put(in.readNBytes(Block.HEADER_BYTES));
        var parts = new ByteArrayOutputStream();
        for (int part : List.of(KEYS, VALUES)) {
            byte[] stored = deflate(in.readNBytes(Math.max(0, header.getInt(part + 4))));
            if (header.getInt(part) == 0) {
                header.putInt(part, stored.length);
            }
            header.putInt(part + 8, Hashing.crc32c().hashBytes(stored).asInt());
            parts.write(stored);
        }
        int checksumAt = Block.HEADER_BYTES - Integer.BYTES;
        header.putInt(
                checksumAt, Hashing.crc32c().hashBytes(header.array(), 0, checksumAt).asInt());
        return concat(
                SegmentReader.header(SegmentReader.FORMAT_1), header.array(), parts.toByteArray());
    }

    static byte[] deflate(byte[] plain) throws IOException {
        try (var in = new DeflaterInputStream(new ByteArrayInputStream(plain))) {
            return in.readAllBytes();
        }
    }
}
