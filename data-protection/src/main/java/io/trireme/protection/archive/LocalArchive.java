package io.trireme.protection.archive;

import io.trireme.common.io.Durable;
import io.trireme.config.pki.PrivateFolder;
import io.trireme.store.ClusterVersion;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;

/** The directory of a server's own archive. Thread-safe; the catalog is replaced whole. */
final class LocalArchive {
    private static final long SEGMENT_BYTES = 8 << 20;
    private static final Duration SEGMENT_AGE = Duration.ofMinutes(10);

    /**
     * Until it compacts, the store has what a power cut takes. So a sync need not compete with the
     * log's.
     */
    private static final Duration SYNC_INTERVAL = Duration.ofSeconds(10);

    private final Path directory;
    private final long segmentBytes;
    private final ReentrantLock lock = new ReentrantLock();
    private final BlockEncoder encoder = new BlockEncoder();
    private volatile Catalog catalog = Catalog.EMPTY;

    // Guarded by the lock. A stream, since an interrupt of any caller would close a channel.
    private FileOutputStream out;
    private ArchiveFile open;
    private Instant opened = Instant.EPOCH;
    private ClusterVersion openVersion;
    private final Countdown syncPause = new Countdown(SYNC_INTERVAL);

    LocalArchive(Path directory, long sizeBytesMax) {
        this.segmentBytes = Math.min(SEGMENT_BYTES, sizeBytesMax / 32);
        this.directory = directory;
    }

    Path directory() {
        return directory;
    }

    Catalog catalog() {
        return catalog;
    }

    /** Lists the files, and cuts off what a crash or a failed write left unfinished. */
    void recover() throws IOException {
        lock.lock();
        try {
            close();
            PrivateFolder.make(directory);
            var files = new ArrayList<ArchiveFile>();
            for (Path path : list()) {
                String name = path.getFileName().toString();
                if (ArchiveFile.isOpenSegment(name)) {
                    recoverSegment(path).ifPresent(files::add);
                } else if (!name.contains(".part")) {
                    ArchiveFile.parse(name, Files.size(path)).ifPresent(files::add);
                }
            }
            catalog = new Catalog(files);
            // These are about changes that never reached the disk.
            delete(
                    catalog.all(ArchiveFile.Kind.JUMP).stream()
                            .filter(marker -> marker.after() >= catalog.lastRevision())
                            .toList());
        } finally {
            lock.unlock();
        }
    }

    /** Deletes the temporary files of an earlier run. */
    void deleteUnfinished() throws IOException {
        for (Path path : list()) {
            if (path.getFileName().toString().contains(".part")) {
                PrivateFolder.delete(path);
            }
        }
    }

    private List<Path> list() throws IOException {
        try (var paths = Files.list(directory)) {
            return paths.toList();
        }
    }

    private Optional<ArchiveFile> recoverSegment(Path path) throws IOException {
        Optional<ArchiveFile> whole = SegmentReader.findWhole(path).map(ArchiveFile::closed);
        if (whole.isEmpty()) {
            Files.delete(path);
            return whole;
        }
        try (var file = new RandomAccessFile(path.toFile(), "rw")) {
            file.setLength(whole.get().sizeBytes());
            file.getFD().sync();
        }
        Files.move(path, path(whole.get()), StandardCopyOption.ATOMIC_MOVE);
        return whole;
    }

    /**
     * Appends the changes of the revisions above {@code after}, up to {@code last}. One thread at a
     * time.
     *
     * @param version the cluster's, read after the changes
     */
    void append(
            long after,
            long last,
            Instant time,
            ClusterVersion version,
            List<ArchivedChange> changes)
            throws IOException {
        ByteBuffer block = encoder.encode(after, last, time, changes);
        lock.lock();
        try {
            boolean jumped = markJump(time);
            if (open != null
                    && (jumped
                            || open.last() != after
                            || !openVersion.equals(version)
                            || open.sizeBytes() >= segmentBytes
                            || time.isAfter(opened.plus(SEGMENT_AGE)))) {
                closeSegment();
            }
            if (open == null) {
                byte[] header = SegmentReader.header(version);
                open = new ArchiveFile(ArchiveFile.Kind.OPEN, after, after, time, header.length);
                opened = time;
                openVersion = version;
                out = new FileOutputStream(path(open).toFile());
                out.write(header);
            }
            int start = block.arrayOffset();
            out.write(block.array(), start, block.limit());
            if (syncPause.isOver()) {
                out.getFD().sync();
                syncPause.restart();
            }
            var grown =
                    new ArchiveFile(
                            ArchiveFile.Kind.OPEN,
                            open.after(),
                            last,
                            time,
                            open.sizeBytes() + block.limit());
            catalog = catalog.replacing(open, grown);
            open = grown;
        } finally {
            lock.unlock();
        }
    }

    /** Makes all that was appended durable. */
    void sync() throws IOException {
        lock.lock();
        try {
            if (open != null) {
                out.getFD().sync();
                syncPause.restart();
            }
        } finally {
            lock.unlock();
        }
        Durable.sync(directory);
    }

    /** Records a jump from the archive's end to the time of its next data, if there is one. */
    boolean markJump(Instant next) throws IOException {
        Optional<ClockJump> jump =
                catalog.findLastSegment()
                        .filter(file -> file.last() == catalog.lastRevision())
                        .or(catalog::findEnd)
                        .flatMap(end -> ClockJump.find(end, next));
        if (jump.isPresent()) {
            mark(jump.get().marker());
        }
        return jump.isPresent();
    }

    private void closeSegment() throws IOException {
        ArchiveFile segment = open;
        out.getFD().sync();
        close();
        Files.move(path(segment), path(segment.closed()), StandardCopyOption.ATOMIC_MOVE);
        catalog = catalog.replacing(segment, segment.closed());
    }

    /** Gives a finished file its name. */
    ArchiveFile add(Path part, ArchiveFile.Kind kind, long revision, Instant time)
            throws IOException {
        var file = new ArchiveFile(kind, revision, revision, time, Files.size(part));
        lock.lock();
        try {
            Files.move(part, path(file), StandardCopyOption.ATOMIC_MOVE);
            catalog =
                    catalog.without(old -> old.kind() == kind && old.name().equals(file.name()))
                            .with(file);
        } finally {
            lock.unlock();
        }
        Durable.sync(directory);
        return file;
    }

    /** Adds a marker, which is an empty file, and deletes those that it supersedes. */
    void mark(ArchiveFile marker) throws IOException {
        lock.lock();
        try {
            Files.write(path(marker), new byte[0]);
            catalog = catalog.without(marker::equals).with(marker);
            deleteSupersededBy(marker);
        } finally {
            lock.unlock();
        }
        Durable.sync(directory);
    }

    void deleteSupersededBy(ArchiveFile file) throws IOException {
        delete(catalog.files().stream().filter(file::supersedes).toList());
    }

    void delete(List<ArchiveFile> files) throws IOException {
        lock.lock();
        try {
            for (ArchiveFile file : files) {
                Files.deleteIfExists(path(file));
                catalog = catalog.without(file::equals);
            }
        } finally {
            lock.unlock();
        }
    }

    /** Opens a segment, which may have been closed since it was listed. */
    SegmentReader read(ArchiveFile segment) throws IOException {
        lock.lock();
        try {
            ArchiveFile present =
                    segment.kind() != ArchiveFile.Kind.OPEN
                            ? segment
                            : catalog.files().stream()
                                    .filter(file ->
                                            file.isSegment() && file.after() == segment.after())
                                    .findFirst()
                                    .orElse(segment);
            return new SegmentReader(path(present), segment);
        } finally {
            lock.unlock();
        }
    }

    /**
     * Whether the newest file of each kind is still there. Someone may have deleted it for space.
     */
    boolean isIntact() {
        lock.lock();
        try {
            return Stream.of(ArchiveFile.Kind.values())
                    .flatMap(kind -> catalog.findNewest(kind).stream())
                    .allMatch(file -> Files.exists(path(file)));
        } finally {
            lock.unlock();
        }
    }

    Path path(ArchiveFile file) {
        return directory.resolve(file.name());
    }

    /** Stops appending; {@link #recover} must come before the next append. */
    void close() throws IOException {
        lock.lock();
        try (var _ = out) {
            out = null;
            open = null;
        } finally {
            lock.unlock();
        }
    }
}
