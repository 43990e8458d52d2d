package io.trireme.protection.archive;

import io.trireme.config.pki.RecoveryKeys;
import io.trireme.store.ClusterVersion;
import io.trireme.store.KeyValue;
import io.trireme.store.LeaseId;
import io.trireme.store.Revision;
import io.trireme.store.backup.BackupOrigin;
import io.trireme.store.backup.BackupReader;
import io.trireme.store.backup.BackupWriter;
import io.trireme.store.core.AuthRows;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;

/** Writes the backup of a revision from the files of one chain, in bounded memory. */
final class ChainReplay {
    /** More changed keys than this are merged in several passes. */
    static final int KEYS_MAX = 200_000;

    /** Segments are many and small, so a download's latency counts more than its size. */
    private static final int DOWNLOADS = 16;

    private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(2);

    private final ArchiveSource source;
    private final RecoveryKeys recoveryKeys;
    private final Path work;
    private final Consumer<String> progress;
    private final int keysMax;
    private long reportedNanos = System.nanoTime();

    // The state so far: the overlay on the last pass's result, or on the full backup.
    private Overlay overlay;
    private Optional<Path> merged = Optional.empty();
    private long position;
    private Instant time = Instant.EPOCH;
    private ClusterVersion version = SegmentReader.FORMAT_1;

    ChainReplay(
            ArchiveSource source,
            RecoveryKeys recoveryKeys,
            Path work,
            Consumer<String> progress,
            int keysMax) {
        this.keysMax = keysMax;
        this.source = source;
        this.recoveryKeys = recoveryKeys;
        this.work = work;
        this.progress = progress;
    }

    /**
     * The revision before a segment's first change after a time.
     *
     * @param since the time before the segment
     */
    long lastRevisionAt(ArchiveFile segment, Instant since, Instant limit) throws IOException {
        try (var reader = new SegmentReader(download(segment), segment)) {
            for (Instant previous = since; reader.next(); previous = reader.block().time()) {
                // Release 0.3.0 wrote no markers for its jumps.
                Block block = reader.block();
                if (previous.isBefore(limit)
                        && block.time().isAfter(limit)
                        && ClockJump.isJump(previous, block.time())) {
                    throw ArchiveTimes.skipped(
                            limit, new ClockJump(block.after(), previous, block.time()));
                }
                for (ArchivedChange one : reader.changes(Follower.ALL)) {
                    if (one.change().time().isAfter(limit)) {
                        return one.revision() - 1;
                    }
                }
            }
            return segment.last();
        }
    }

    void write(Catalog.Chain chain, long revision, Path target) throws IOException {
        List<ArchiveFile> segments = chain.segments();
        progress.accept(
                "Restoring revision %d from the full backup of %s and %d files of changes."
                        .formatted(revision, chain.full().time(), segments.size()));
        position = chain.full().last();
        time = chain.full().time();
        overlay = new Overlay(work);
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var downloads = new ArrayDeque<Future<Path>>();
            for (int next = 0, done = 0; done < segments.size(); done++) {
                for (; next < segments.size() && downloads.size() < DOWNLOADS; next++) {
                    ArchiveFile segment = segments.get(next);
                    downloads.add(threads.submit(() -> download(segment)));
                }
                apply(segments.get(done), await(downloads.remove()), revision);
                report("read %d of %d files of changes".formatted(done + 1, segments.size()));
                if (overlay.size() > keysMax) {
                    merge(chain.full());
                }
            }
            position = revision;
            Files.move(merge(chain.full()), target);
        } finally {
            overlay.close();
        }
    }

    private Path download(ArchiveFile segment) throws IOException {
        Path path = work.resolve(segment.name());
        try (InputStream in = source.read(segment, recoveryKeys)) {
            Files.copy(in, path, StandardCopyOption.REPLACE_EXISTING);
        }
        return path;
    }

    private static Path await(Future<Path> download) throws IOException {
        try {
            return download.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while reading the archive");
        }
    }

    private void apply(ArchiveFile segment, Path path, long revision) throws IOException {
        try (var reader = new SegmentReader(path, segment)) {
            for (long read = 0; read < revision && reader.next(); read = reader.block().last()) {
                for (ArchivedChange one : reader.changes(Follower.ALL)) {
                    if (one.revision() > position && one.revision() <= revision) {
                        overlay.add(one);
                        time = one.change().time();
                        raise(reader.version());
                    }
                }
            }
        }
        position = Math.min(revision, segment.last());
        Files.delete(path);
    }

    private void raise(ClusterVersion needed) {
        version = Collections.max(List.of(version, needed));
    }

    /** Writes the state so far as a backup, and empties the overlay. */
    private Path merge(ArchiveFile full) throws IOException {
        Path next = Files.createTempFile(work, "merged", ".part");
        try (var out = new BufferedOutputStream(Files.newOutputStream(next), 1 << 16)) {
            var merger = new Merger(out);
            var _ =
                    merged.isPresent()
                            ? BackupReader.read(merged.get(), merger)
                            : FullBackup.read(full.name(), source.read(full, recoveryKeys), merger);
            overlay.finish(merger.writer()::writeKey);
            var _ = merger.writer().finish();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
        if (merged.isPresent()) {
            Files.delete(merged.get());
        }
        merged = Optional.of(next);
        overlay.close();
        overlay = new Overlay(work);
        return next;
    }

    private void report(String text) {
        if (System.nanoTime() - reportedNanos > PROGRESS_INTERVAL.toNanos()) {
            reportedNanos = System.nanoTime();
            progress.accept("  " + text);
        }
    }

    /** Copies a backup with the overlay's changes. */
    private final class Merger implements BackupReader.Content {
        private final OutputStream out;
        private final Map<LeaseId, Long> leases = new HashMap<>(overlay.leases());
        private final List<AuthRows.SavedRow> auth = new ArrayList<>();
        private String clusterId = "";
        private BackupWriter writer;
        private long keys;

        Merger(OutputStream out) {
            this.out = out;
        }

        @Override
        public void begin(BackupOrigin origin, Revision revision, ClusterVersion clusterVersion) {
            clusterId = origin.clusterId();
            raise(clusterVersion);
        }

        @Override
        public void lease(LeaseId id, long ttlSeconds) {
            leases.putIfAbsent(id, ttlSeconds);
        }

        @Override
        public void auth(AuthRows.SavedRow saved) {
            auth.add(saved);
        }

        @Override
        public void key(KeyValue entry) {
            overlay.merge(entry, writer()::writeKey);
            if (++keys % 1024 == 0) {
                report("read " + keys + " keys of the full backup");
            }
        }

        /** Begins the file at the first key, when all leases and users are known. */
        BackupWriter writer() {
            if (writer == null) {
                try {
                    writer =
                            BackupWriter.begin(
                                    new BackupOrigin(clusterId, "the archive", time, true),
                                    new Revision(position),
                                    version,
                                    leases,
                                    auth,
                                    out);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
            return writer;
        }
    }
}
