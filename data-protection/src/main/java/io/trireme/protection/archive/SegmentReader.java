package io.trireme.protection.archive;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.store.Bytes;
import io.trireme.store.ClusterVersion;
import io.trireme.store.KeyRange;
import io.trireme.store.KeyValue;
import io.trireme.store.Revision;
import io.trireme.store.core.ByteReader;
import io.trireme.store.core.Invariant;

import java.io.EOFException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** A cursor over the blocks of a segment. One thread. */
final class SegmentReader implements AutoCloseable {
    /** The cluster version of the segments whose first line names format 1. */
    static final ClusterVersion FORMAT_1 = new ClusterVersion(3);

    private final RandomAccessFile in;
    private final ArchiveFile file;
    private long offset;
    private Block block;
    private ClusterVersion version;

    /**
     * @param file how far to read; an open segment may have grown since
     */
    SegmentReader(Path path, ArchiveFile file) throws IOException {
        this.in = new RandomAccessFile(path.toFile(), "r");
        this.file = file;
    }

    /**
     * The first line of a segment. It names the cluster version that the changes may need, so an
     * older build rejects them even if it can read the full backup before them.
     */
    static byte[] header(ClusterVersion version) {
        int format = version.compareTo(FORMAT_1) > 0 ? version.value() : 1;
        return ("trireme-archive-changes " + format + "\n").getBytes(UTF_8);
    }

    /** Describes an open segment up to its last whole block; empty if it has none. */
    static Optional<ArchiveFile> findWhole(Path path) throws IOException {
        long after = Long.parseLong(path.getFileName().toString().substring("open-".length()));
        var unbounded =
                new ArchiveFile(ArchiveFile.Kind.OPEN, after, Long.MAX_VALUE, Instant.EPOCH, 0);
        Optional<ArchiveFile> whole = Optional.empty();
        try (var reader = new SegmentReader(path, unbounded)) {
            while (reader.next()) {
                Block block = reader.block;
                reader.verify();
                whole =
                        Optional.of(
                                new ArchiveFile(
                                        ArchiveFile.Kind.OPEN,
                                        after,
                                        block.last(),
                                        block.time(),
                                        reader.offset + block.sizeBytes()));
            }
        } catch (DamagedFileException _) {
            // The end of the file, or a write that a power cut tore.
        }
        return whole;
    }

    /** Moves to the next block; false after the last. */
    boolean next() throws IOException {
        long position = block == null ? file.after() : block.last();
        if (position >= file.last()) {
            return false;
        }
        if (block == null) {
            version = readVersion();
        }
        offset += block == null ? header(version).length : block.sizeBytes();
        block =
                Block.parse(read(offset, Block.HEADER_BYTES))
                        .filter(next -> next.after() == position && next.last() > position)
                        .orElseThrow(() -> new DamagedFileException(file.name()));
        return true;
    }

    private ClusterVersion readVersion() throws IOException {
        for (int value = FORMAT_1.value(); value <= ClusterVersion.CURRENT.value(); value++) {
            var known = new ClusterVersion(value);
            if (Arrays.equals(header(known), read(0, header(known).length))) {
                return known;
            }
        }
        throw DamagedFileException.unknownFormat(file.name());
    }

    /** The cluster version of the segment's changes; known after the first {@link #next}. */
    ClusterVersion version() {
        return version;
    }

    Block block() {
        return block;
    }

    /** The block as it is stored, verified. */
    byte[] stored() throws IOException {
        verify();
        return read(offset, Math.toIntExact(block.sizeBytes()));
    }

    /** The block's changes of these keys. */
    List<ArchivedChange> changes(KeyRange range) throws IOException {
        try {
            return decode(range);
        } catch (Invariant.BrokenInvariantException | IllegalArgumentException e) {
            throw new DamagedFileException(file.name(), "has a malformed block: " + e.getMessage());
        }
    }

    private List<ArchivedChange> decode(KeyRange range) throws IOException {
        ByteReader keys = inflate(block.keys(), 0);
        ByteReader values = null;
        int valuesRead = 0;
        var changes = new ArrayList<ArchivedChange>();
        for (int i = 0; i < block.count(); i++) {
            Bytes key = keys.readBytes();
            var revision = new Revision(block.after() + keys.readSize());
            long earlierMillis = keys.readSize();
            if (!range.contains(key)) {
                continue;
            }
            if (values == null) {
                values = inflate(block.values(), block.keys().sizeBytes());
            }
            for (; valuesRead <= i; valuesRead++) {
                boolean present = values.readByte() == 1;
                long leaseSeconds = values.readSize();
                Optional<KeyValue> entry =
                        present
                                ? Optional.of(ArchivedChange.readEntry(values, key))
                                : Optional.empty();
                if (valuesRead == i) {
                    Instant time = block.time().minusMillis(earlierMillis);
                    changes.add(
                            new ArchivedChange(
                                    new ChangeHistory.Change(key, revision, time, entry),
                                    leaseSeconds));
                }
            }
        }
        keys.requireEnd();
        return changes;
    }

    private void verify() throws IOException {
        long keysOffset = offset + Block.HEADER_BYTES;
        if (!block.keys().matches(read(keysOffset, block.keys().sizeBytes()))
                || !block.values()
                        .matches(
                                read(
                                        keysOffset + block.keys().sizeBytes(),
                                        block.values().sizeBytes()))) {
            throw new DamagedFileException(file.name());
        }
    }

    private ByteReader inflate(Block.Part part, int skipBytes) throws IOException {
        return part.inflate(read(offset + Block.HEADER_BYTES + skipBytes, part.sizeBytes()))
                .orElseThrow(() -> new DamagedFileException(file.name()));
    }

    private byte[] read(long from, int length) throws IOException {
        if (length > in.length() - from) {
            throw new DamagedFileException(file.name());
        }
        byte[] bytes = new byte[length];
        try {
            in.seek(from);
            in.readFully(bytes);
        } catch (EOFException _) {
            throw new DamagedFileException(file.name());
        }
        return bytes;
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
