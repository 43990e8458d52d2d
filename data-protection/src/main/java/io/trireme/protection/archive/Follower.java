package io.trireme.protection.archive;

import io.trireme.protection.encryption.PastKeys;
import io.trireme.store.Bytes;
import io.trireme.store.ClusterVersion;
import io.trireme.store.KeyRange;
import io.trireme.store.KeyValue;
import io.trireme.store.LeaseId;
import io.trireme.store.Leases;
import io.trireme.store.Revision;
import io.trireme.store.Store;
import io.trireme.store.Watch;
import io.trireme.store.WatchEvent;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/**
 * Copies the changes of a server's store member into its archive. One thread runs it; any may wait
 * for it. After a failure it starts again from what the files hold.
 */
final class Follower {
    private static final Logger log = LoggerFactory.getLogger(Follower.class);

    static final KeyRange ALL = KeyRange.prefix(Bytes.EMPTY);

    private static final long BLOCK_BYTES = 256 << 10;

    /** Several blocks share the checks of the keys and the position, which read many files. */
    private static final long PENDING_BYTES = 4 << 20;

    private static final Duration FLUSH = Duration.ofSeconds(1);

    /** An idle archive records this often that nothing has changed. */
    private static final Duration IDLE_FLUSH = Duration.ofSeconds(30);

    /** Lets changes gather, so that not every write wakes this thread. */
    private static final Duration GATHER = Duration.ofMillis(20);

    /** Half a page of the watch. So many events at once mean that more are waiting. */
    private static final int BACKLOG_EVENTS = 500;

    private static final Duration WAIT_MAX = Duration.ofSeconds(10);
    private static final Duration REST_MAX = Duration.ofMinutes(5);
    private static final int LEASES_MAX = 10_000;

    /** The TTL for a lease that has ended already; the deletion of its keys follows. */
    private static final long ENDED_LEASE_SECONDS = 60;

    private final Store store;
    private final LocalArchive files;
    private final FullBackups fulls;
    private final Sealer sealer;
    private final Heartbeats heartbeats;
    private final ForkGuard guard;
    private final InstantSource clock;
    private final Supplier<Revision> purgeFloor;
    private final Map<LeaseId, Long> leaseSeconds = new HashMap<>();
    private final AtomicLong gaps = new AtomicLong();
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition advanced = lock.newCondition();
    private final Countdown stall = new Countdown(Duration.ofMinutes(1));
    private volatile boolean watching;
    private volatile boolean resting;
    private long restUntilNanos = System.nanoTime();
    private boolean started;
    private boolean outrun;

    /** The files are known to be durable up to this revision. */
    private long synced;

    // Guarded by the lock. The pending changes are those above written, up to seen.
    private final List<ArchivedChange> pending = new ArrayList<>();
    private long pendingBytes;
    private long written;
    private long seen;
    private Instant seenAt = Instant.EPOCH;
    private long flushedNanos;
    private long keysCheckedNanos;
    private boolean flushSoon;
    private volatile boolean following;
    private volatile boolean restartWanted;

    Follower(ArchiveParts parts, ForkGuard guard) {
        this.store = parts.store();
        this.files = parts.files();
        this.fulls = parts.fulls();
        this.sealer = parts.sealer();
        this.heartbeats = parts.heartbeats();
        this.guard = guard;
        this.clock = parts.clock();
        this.purgeFloor = parts.purgeFloor();
    }

    boolean isFollowing() {
        return following;
    }

    /** Has the follower start again from what the files hold, because one is missing or damaged. */
    void restart() {
        restartWanted = true;
    }

    /** Whether a call to the disk does not return, which no exception reports. */
    boolean isStalled() {
        return watching && stall.isOver();
    }

    /** Whether it is in a pause that is longer than {@link #await} waits. */
    boolean isResting() {
        return resting;
    }

    /**
     * Begins the pause before the next {@link #follow} and returns its length, which may be
     * negative. A store that compacts faster than a backup is taken must not be backed up without a
     * break.
     */
    Duration rest() {
        Duration left =
                Duration.ofNanos(Math.min(restUntilNanos - System.nanoTime(), REST_MAX.toNanos()));
        resting = left.compareTo(WAIT_MAX) > 0;
        return left;
    }

    long gaps() {
        return gaps.get();
    }

    /**
     * Follows the store until the archive must begin again.
     *
     * @param onFollowing runs once changes are being archived
     */
    void follow(Runnable onFollowing) throws IOException, InterruptedException {
        restartWanted = false;
        resting = false;
        ArchiveFile start = prepare();
        lock.lock();
        try {
            sealer.resumeAfter(start);
            pending.clear();
            pendingBytes = 0;
            written = start.last();
            seen = written;
            synced = written;
            seenAt = start.time();
            flushedNanos = System.nanoTime();
            following = true;
        } finally {
            lock.unlock();
        }
        try (Watch watch = store.watch(ALL, new Revision(start.last() + 1))) {
            onFollowing.run();
            stall.restart();
            watching = true;
            long checkedNanos = System.nanoTime();
            while (accept(watch.poll(FLUSH.dividedBy(2)))) {
                stall.restart();
                if (System.nanoTime() - checkedNanos > FLUSH.toNanos()) {
                    checkedNanos = System.nanoTime();
                    fulls.requireRoom(0);
                    if (store.status().compactionFloor().value() > synced) {
                        sync();
                    }
                    if (restartWanted || !files.isIntact() || fulls.isOverLimit() || isPurgeDue()) {
                        break;
                    }
                }
            }
        } finally {
            watching = false;
            stop();
        }
    }

    /** Returns the file to continue after. */
    private ArchiveFile prepare() throws IOException, InterruptedException {
        // A member that is still catching up must not be taken for one that was rolled back.
        var _ = store.currentRevision();
        guard.open();
        if (!started) {
            files.deleteUnfinished();
            started = true;
        }
        if (isPurgeDue()) {
            files.delete(files.catalog().files());
            log.atInfo().log("archive purged");
        }
        fulls.requireRoom(0);
        Optional<ArchiveFile> end = files.catalog().findEnd();
        if (end.isPresent() && !outrun && !fulls.isOverLimit()) {
            return end.get();
        }
        long began = System.nanoTime();
        ArchiveFile full =
                fulls.take((revision, time) -> {
                    guard.recordPosition();
                    if (end.isPresent() && end.get().last() == revision.value()) {
                        return end.get().time();
                    }
                    var _ = files.markJump(time);
                    return time;
                });
        long ended = System.nanoTime();
        restUntilNanos = ended + 5 * (ended - began);
        outrun = false;
        fulls.expire();
        if (end.isPresent() && end.get().last() < full.last()) {
            gaps.incrementAndGet();
            log.atWarn()
                    .addKeyValue("after", end.get().last())
                    .addKeyValue("until", full.last())
                    .log("archive missed changes; a full backup starts a new chain");
        }
        return full;
    }

    private boolean isPurgeDue() {
        return files.catalog().files().stream()
                .anyMatch(Catalog.purgedBy(purgeFloor.get().value()));
    }

    /** Returns whether the watch continues. */
    private boolean accept(Watch.Signal signal) throws IOException, InterruptedException {
        if (!(signal instanceof Watch.Events(var events, var progress))) {
            outrun = signal instanceof Watch.Compacted;
            return false;
        }
        Instant wall = clock.instant().truncatedTo(ChronoUnit.MILLIS);
        Instant now = wall.isAfter(seenAt) || ClockJump.isBack(seenAt, wall) ? wall : seenAt;
        var changes = new ArrayList<ArchivedChange>(events.size());
        boolean keyringChanged = false;
        for (WatchEvent event : events) {
            if (!heartbeats.isHeartbeat(event)) {
                changes.add(archived(event, now));
            }
            keyringChanged |= event.key().startsWith(PastKeys.PREFIX);
            if (keyringChanged || event.key().startsWith(StoreKey.PREFIX)) {
                // These changes follow a new key or ask for the present ones.
                sealer.readAgain();
            }
        }

        add(changes, progress.value(), now);
        if (keyringChanged) {
            // A rotation compacts the store up to such a change, about a second later.
            sync();
        }
        if (!events.isEmpty() && events.size() < BACKLOG_EVENTS) {
            Thread.sleep(GATHER);
        }
        return true;
    }

    private ArchivedChange archived(WatchEvent event, Instant now) {
        Optional<KeyValue> entry =
                event instanceof WatchEvent.Put put ? Optional.of(put.entry()) : Optional.empty();
        return new ArchivedChange(
                new ChangeHistory.Change(event.key(), event.revision(), now, entry),
                entry.isEmpty() ? 0 : secondsOf(entry.get().lease()));
    }

    private long secondsOf(LeaseId lease) {
        if (lease.equals(LeaseId.NONE)) {
            return 0;
        }
        if (leaseSeconds.size() >= LEASES_MAX) {
            leaseSeconds.clear();
        }
        return leaseSeconds.computeIfAbsent(
                lease,
                id ->
                        store.leases()
                                .find(id)
                                .map(Leases.LeaseStatus::ttlSeconds)
                                .orElse(ENDED_LEASE_SECONDS));
    }

    private void add(List<ArchivedChange> changes, long progress, Instant now) throws IOException {
        lock.lock();
        try {
            if (!following) {
                throw new IOException("cannot write to " + files.directory());
            }
            if (ClockJump.isJump(seenAt, now)) {
                // No block has times from both sides of a jump.
                flush();
                flushSoon = true;
            }
            seenAt = now;
            for (ArchivedChange change : changes) {
                if (pendingBytes >= PENDING_BYTES && change.revision() > seen) {
                    flush();
                }
                pending.add(change);
                pendingBytes += sizeBytes(change);
                seen = change.revision();
            }
            seen = Math.max(seen, progress);
            if (System.nanoTime() - keysCheckedNanos >= FLUSH.toNanos()) {
                checkKeys();
            }
            if (System.nanoTime() - flushedNanos
                    >= (pending.isEmpty() && !flushSoon ? IDLE_FLUSH : FLUSH).toNanos()) {
                flush();
            }
            advanced.signalAll();
        } finally {
            lock.unlock();
        }
    }

    private void checkKeys() throws IOException {
        keysCheckedNanos = System.nanoTime();
        flushSoon |= sealer.sealIfChanged(seen);
    }

    private void flush() throws IOException {
        if (following && seen > written) {
            checkKeys();
            // Nothing may be appended behind a write that failed half way.
            following = false;
            guard.recordPosition();
            appendPending();
            following = true;
            written = seen;
            flushSoon = false;
            pending.clear();
            pendingBytes = 0;
            flushedNanos = System.nanoTime();
        }
    }

    /** After a crash, the store cannot repeat the changes that it has compacted. */
    private void sync() throws IOException {
        lock.lock();
        try {
            flush();
            files.sync();
            synced = written;
        } finally {
            lock.unlock();
        }
    }

    /** Cuts blocks between revisions. Each has the time at which the next change was seen. */
    private void appendPending() throws IOException {
        ClusterVersion version = store.clusterVersion();
        long after = written;
        int first = 0;
        long blockBytes = 0;
        for (int i = 0; i < pending.size(); i++) {
            ArchivedChange next = pending.get(i);
            if (blockBytes >= BLOCK_BYTES && next.revision() > pending.get(i - 1).revision()) {
                long last = pending.get(i - 1).revision();
                files.append(after, last, next.change().time(), version, pending.subList(first, i));
                after = last;
                first = i;
                blockBytes = 0;
            }
            blockBytes += sizeBytes(next);
        }
        files.append(after, seen, seenAt, version, pending.subList(first, pending.size()));
    }

    private static long sizeBytes(ArchivedChange archived) {
        return archived.change().entry().map(KeyValue::sizeBytes).orElse(128L);
    }

    private void stop() throws IOException {
        lock.lock();
        try {
            flush();
        } finally {
            following = false;
            lock.unlock();
            files.close();
        }
    }

    /** Takes a full backup within the present chain. */
    void takeFull() throws IOException, InterruptedException {
        Optional<ArchiveFile> before = files.catalog().findEnd();
        fulls.take((revision, time) -> {
            if (!await(revision)) {
                throw new IOException("the archive has not caught up with its new full backup");
            }
            // The clock may have stepped meanwhile, and the time must fit the revision's
            // period.
            ArchiveTimes.Period period =
                    files.catalog().times().periods().stream()
                            .filter(one -> one.last() >= revision.value())
                            .findFirst()
                            .orElseThrow();
            boolean fits =
                    period.contains(time)
                            && before.filter(end -> end.time().isAfter(time)).isEmpty();
            return fits ? time : period.until();
        });
        // A full backup also replaces secrets that are damaged.

        lock.lock();
        try {
            sealer.invalidate();
        } finally {
            lock.unlock();
        }
    }

    /** Waits until the files hold a revision; false if that takes too long. */
    boolean await(Revision revision) throws IOException, InterruptedException {
        lock.lockInterruptibly();
        try {
            for (long nanos = WAIT_MAX.toNanos();
                    !following || seen < revision.value();
                    nanos = advanced.awaitNanos(nanos)) {
                if (nanos <= 0) {
                    return false;
                }
            }
            flush();
            return true;
        } finally {
            lock.unlock();
        }
    }
}
