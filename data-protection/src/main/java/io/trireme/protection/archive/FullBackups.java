package io.trireme.protection.archive;

import io.trireme.config.ArchiveSettings;
import io.trireme.protection.backup.FullCopies;
import io.trireme.protection.backup.NewFile;
import io.trireme.store.Revision;
import io.trireme.store.Store;
import io.trireme.store.backup.BackupSummary;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;

/** Takes the full backups of a server's archive, and keeps it within its limits. Thread-safe. */
final class FullBackups {

    private static final Duration INTERVAL_MAX = Duration.ofHours(6);

    /** The archive expires one chain at a time, so it needs several within each limit. */
    private static final int CHAINS = 4;

    private final FullCopies copies;
    private final ArchiveSettings settings;
    private final Store store;
    private final LocalArchive files;
    private final InstantSource clock;
    private final ReentrantLock taking = new ReentrantLock();

    FullBackups(FullCopies copies, LocalArchive files, InstantSource clock) {
        this.copies = copies;
        this.settings = copies.config().backups().archive();
        this.store = copies.store();
        this.files = files;
        this.clock = clock;
    }

    boolean isDue() {
        Duration interval =
                Collections.min(List.of(INTERVAL_MAX, settings.retention().dividedBy(CHAINS)));
        Catalog catalog = files.catalog();
        Optional<Catalog.Chain> chain =
                catalog.findChain(_ -> true).filter(one -> !one.segments().isEmpty());
        if (chain.isEmpty()) {
            return false;
        }
        ArchiveFile full = chain.get().full();
        ArchiveTimes times = catalog.times();
        long changedBytes =
                chain.get().segments().stream()
                        .filter(file -> file.after() >= full.last())
                        .mapToLong(ArchiveFile::sizeBytes)
                        .sum();
        return times.olderThan(interval).test(full)
                || times.findStepBack(full.last()).isPresent()
                || isLong(full, changedBytes);
    }

    /**
     * Changes that have only grown the store do not count, until the chain nears the size limit: a
     * new full backup would copy them all again, and save neither space nor time in a restore.
     */
    private boolean isLong(ArchiveFile full, long changedBytes) {
        long share = settings.sizeBytesMax() / CHAINS;
        return changedBytes > share
                && (full.sizeBytes() + changedBytes > settings.sizeBytesMax() - share
                        || changedBytes - growthSince(full) > share);
    }

    private long growthSince(ArchiveFile full) {
        try {
            return store.space().inUseBytes() - FullBackup.plainBytes(files.path(full));
        } catch (IOException _) {
            // A new full backup then replaces the unreadable one.
            return 0;
        }
    }

    /** Runs between the writing of a full backup and its entry into the catalog. */
    interface BeforeAdding {
        /** Returns the time for its name, given the clock's. */
        Instant run(Revision revision, Instant time) throws IOException, InterruptedException;
    }

    /** Writes and verifies a full backup. */
    ArchiveFile take(BeforeAdding before) throws IOException, InterruptedException {
        taking.lockInterruptibly();
        try (var file = NewFile.begin(files.directory().resolve("full"))) {
            // Without a quorum this fails before the work is done.
            var _ = store.currentRevision();
            requireRoom(store.space().inUseBytes());
            var taken = new AtomicReference<Instant>();
            copies.write(
                    file,
                    (backup, out) -> {
                        taken.set(clock.instant());
                        FullBackup.write(backup, out);
                    });
            long sizeBytes = Files.size(file.part());
            // Allow more than half: ciphertext does not compress, and a full store is a little
            // above its quota. The changes until the next full backup still fit.
            if (sizeBytes > settings.sizeBytesMax() / 8 * 5) {
                throw new IOException(
                        "a full backup has %d MiB; set archive-max-bytes to at least twice that"
                                .formatted(Math.ceilDiv(sizeBytes, 1 << 20)));
            }
            BackupSummary summary =
                    FullBackup.read(
                            "the new full backup",
                            Files.newInputStream(file.part()),
                            (FullBackup.Keys) _ -> {});
            Instant time = before.run(summary.revision(), taken.get());
            return files.add(file.part(), ArchiveFile.Kind.FULL, summary.revision().value(), time);
        } finally {
            taking.unlock();
        }
    }

    /** Deletes the chains that are too old, or that the size limit or the disk has no room for. */
    void expire() throws IOException {
        expire(0);
    }

    private void expire(long neededBytes) throws IOException {
        Catalog catalog = files.catalog();
        long roomBytes = catalog.sizeBytes() + copies.spareBytes(files.directory()) - neededBytes;
        files.delete(
                catalog.planExpired(
                        catalog.times().olderThan(settings.retention()),
                        Math.min(settings.sizeBytesMax(), roomBytes)));
    }

    /** Requires room for more bytes on the archive's disk; deletes old chains to make it. */
    void requireRoom(long neededBytes) throws IOException {
        expire(neededBytes);
        requireFree(files.directory(), neededBytes);
    }

    /** Whether the newest chain alone exceeds the size limit. */
    boolean isOverLimit() {
        return files.catalog().sizeBytes() > settings.sizeBytesMax();
    }

    /** Requires room for more bytes on a disk. */
    void requireFree(Path directory, long neededBytes) throws IOException {
        copies.requireFree(directory, neededBytes);
    }
}
