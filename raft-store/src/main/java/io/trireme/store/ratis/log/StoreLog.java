package io.trireme.store.ratis.log;

import io.trireme.store.core.Invariant;
import io.trireme.store.ratis.files.Closing;
import io.trireme.store.ratis.metrics.StoreMetrics;

import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto.LogEntryBodyCase;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.metrics.RaftLogMetrics;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.LogEntryHeader;
import org.apache.ratis.server.raftlog.RaftLogBase;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.server.storage.RaftStorageMetadataFile;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.util.function.CheckedRunnable;
import org.apache.ratis.util.function.CheckedSupplier;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * The Raft log of a member, in the format of Ratis' own (docs/decisions/raft-log.md).
 *
 * <p>A change takes effect in memory at once, under this object's monitor, and is queued for the
 * disk. Its future completes when it is durable, and the flush index never counts an entry that is
 * not. Entries are written under no lock that a heartbeat or a reader of recent entries needs.
 */
public final class StoreLog extends RaftLogBase {
    /** The newest entries stay in memory whatever their size, so that sending them cannot block. */
    public static final int CACHED_ENTRIES_MIN = 2;

    /** The logs that the running {@link #syncAfter} has to sync. */
    private static final ScopedValue<List<StoreLog>> CHANGED = ScopedValue.newInstance();

    private final Parts parts;
    private final int segmentBytes;
    private final List<EntrySlot> slots = new ArrayList<>();
    private final List<Segment> segments = new ArrayList<>();
    private LogWriter writer;
    private LogQueue queue;

    /** The entries from this index on are in memory. */
    private long firstCached;

    private long cachedBytes;
    private volatile long flushed;

    /**
     * The surroundings of a log.
     *
     * @param checkpoint the last entry of the newest durable checkpoint, or -1
     * @param background writes the changes that are made outside {@link #syncAfter}
     * @param delayed runs a task a second later
     * @param onFlush tells a leader that more of its log may be durable
     * @param onFault hears of the first failure of the disk; the log then refuses all changes
     */
    public record Parts(
            LogDisk disk,
            RaftStorageMetadataFile vote,
            LogRecovery.TailKeeper tails,
            LongSupplier checkpoint,
            StoreMetrics metrics,
            Executor background,
            Executor delayed,
            Runnable onFlush,
            Consumer<Throwable> onFault) {}

    public StoreLog(RaftGroupMemberId member, RaftProperties properties, Parts parts) {
        super(member, parts.checkpoint(), properties);
        this.parts = parts;
        this.segmentBytes = RaftServerConfigKeys.Log.segmentSizeMax(properties).getSizeInt();
    }

    public static StoreLog of(RaftServer.Division division) {
        return (StoreLog) division.getRaftLog();
    }

    /**
     * Calls Ratis, and then writes and syncs what that has appended, which saves a change of
     * threads. The calling thread must hold no lock of Ratis, and must never be interrupted.
     */
    public static <T, E extends Exception> T syncAfter(CheckedSupplier<T, E> call) throws E {
        List<StoreLog> changed = new ArrayList<>(1);
        try {
            return ScopedValue.where(CHANGED, changed).call(call::get);
        } finally {
            changed.forEach(StoreLog::sync);
        }
    }

    private void sync() {
        queue.sync();
        parts.onFlush().run();
    }

    private CompletableFuture<Long> change(
            long result, CheckedRunnable<IOException> write, Runnable onDurable) {
        CompletableFuture<Long> done = queue.add(write, onDurable).thenApply(_ -> result);
        if (!CHANGED.isBound()) {
            parts.background().execute(this::sync);
        } else if (!CHANGED.get().contains(this)) {
            CHANGED.get().add(this);
        }
        return done;
    }

    private CompletableFuture<Long> change(long result, CheckedRunnable<IOException> write) {
        return change(result, write, () -> {});
    }

    /** Ratis calls it before any other thread knows the log. */
    @Override
    protected void openImpl(long checkpoint, Consumer<LogEntryProto> reader) throws IOException {
        for (LogRecovery.Live live :
                new LogRecovery(parts.disk(), checkpoint).recover(parts.tails())) {
            segments.add(live.segment());
            slots.addAll(live.slots());
        }
        flushed = slots.isEmpty() ? checkpoint : slots.getLast().header.getIndex();
        firstCached = flushed + 1;
        writer = new LogWriter(parts.disk(), segmentBytes / 8, parts.metrics());
        queue =
                new LogQueue(
                        writer, parts.metrics().logProgress(), parts.delayed(), parts.onFault());
        try {
            writer.resume(segments, flushed);
            for (EntrySlot slot : slots) {
                if (slot.header.getLogEntryBodyCase() == LogEntryBodyCase.CONFIGURATIONENTRY) {
                    reader.accept(slot.entry());
                }
            }
        } catch (IOException | RuntimeException e) {
            Closing.after(e, writer);
            throw e;
        } finally {
            parts.metrics().logProgress().taskFinished();
        }
    }

    /** Null if the log has no such entry. */
    private synchronized EntrySlot slot(long index) {
        long position = index - getStartIndex();
        return position >= 0 && position < slots.size() ? slots.get((int) position) : null;
    }

    @Override
    public synchronized long getStartIndex() {
        return segments.isEmpty() ? INVALID_LOG_INDEX : segments.getFirst().start;
    }

    @Override
    public long getFlushIndex() {
        return flushed;
    }

    @Override
    public TermIndex getTermIndex(long index) {
        checkLogState();
        EntrySlot slot = slot(index);
        return slot == null ? null : slot.header.getTermIndex();
    }

    @Override
    public synchronized TermIndex getLastEntryTermIndex() {
        checkLogState();
        return slots.isEmpty() ? null : slots.getLast().header.getTermIndex();
    }

    @Override
    public synchronized LogEntryHeader[] getEntries(long from, long to) {
        checkLogState();
        List<LogEntryHeader> headers = new ArrayList<>();
        EntrySlot slot;
        for (long index = from; index < to && (slot = slot(index)) != null; index++) {
            headers.add(slot.header);
        }
        return headers.toArray(LogEntryHeader.EMPTY_ARRAY);
    }

    @Override
    public LogEntryProto get(long index) throws RaftLogIOException {
        checkLogState();
        EntrySlot slot = slot(index);
        try {
            return slot == null ? null : slot.entry();
        } catch (IOException e) {
            if (!slot.equals(slot(index))) {
                return null; // It was purged or truncated meanwhile.
            }
            throw new RaftLogIOException(
                    "entry %d in %s cannot be read".formatted(index, parts.disk().path()), e);
        }
    }

    @Override
    public EntryWithData getEntryWithData(long index) throws RaftLogIOException {
        LogEntryProto entry = get(index);
        if (entry == null) {
            throw new RaftLogIOException("the log has no entry " + index);
        }
        return newEntryWithData(entry, null);
    }

    @Override
    protected synchronized CompletableFuture<Long> appendEntryImpl(
            LogEntryProto entry, TransactionContext context) {
        validateLogEntry(entry);
        int size = LogSegmentFile.sizeOf(entry);
        if (!segments.isEmpty() && segments.getLast().sizeBytes + size > segmentBytes) {
            closeSegment();
        }
        if (segments.isEmpty() || segments.getLast().closed) {
            var next = new Segment(entry.getIndex());
            segments.add(next);
            var _ = change(next.start, () -> writer.start(next));
        }
        var slot = new EntrySlot(segments.getLast(), entry, size);
        slots.add(slot);
        cachedBytes += size;
        return change(entry.getIndex(), () -> writer.append(entry), () -> flushed(slot));
    }

    private synchronized void flushed(EntrySlot slot) {
        long index = slot.header.getIndex();
        if (slot.equals(slot(index))) {
            flushed = Math.max(flushed, index);
            // A quarter of a segment covers a follower that is a few messages behind.
            while (cachedBytes > segmentBytes / 4 && firstCached <= index - CACHED_ENTRIES_MIN) {
                EntrySlot oldest = slot(firstCached++);
                oldest.evict();
                cachedBytes -= oldest.sizeBytes;
            }
        }
    }

    /** Entries that the log has already count only once their earlier write is durable. */
    @Override
    protected synchronized List<CompletableFuture<Long>> appendImpl(List<LogEntryProto> entries) {
        List<CompletableFuture<Long>> durable = new ArrayList<>();
        for (LogEntryProto entry : entries) {
            if (contains(TermIndex.valueOf(entry))) {
                durable.add(change(entry.getIndex(), () -> {}));
            } else {
                dropConflicting(TermIndex.valueOf(entry));
                durable.add(appendEntryImpl(entry, null));
            }
        }
        return durable;
    }

    /** Removes this log's entry at the same index and all after it, if it has another term. */
    private synchronized void dropConflicting(TermIndex offered) {
        if (slot(offered.getIndex()) != null && !contains(offered)) {
            var _ = truncateImpl(offered.getIndex());
        }
    }

    @Override
    protected synchronized CompletableFuture<Long> truncateImpl(long index) {
        checkLogState();
        EntrySlot first = slot(index);
        if (first == null) {
            return CompletableFuture.completedFuture(index);
        }
        Invariant.check(index > getLastCommittedIndex(), "no committed entry is removed");
        remove(slots.subList((int) (index - getStartIndex()), slots.size()));
        segments.removeIf(segment -> segment.start >= index);
        first.segment.last = index - 1;
        first.segment.sizeBytes = first.offset;
        first.segment.closed = true;
        firstCached = Math.min(firstCached, index);
        flushed = Math.min(flushed, index - 1);
        return change(index, () -> writer.truncate(first));
    }

    private void remove(List<EntrySlot> range) {
        for (EntrySlot slot : range) {
            cachedBytes -= slot.header.getIndex() >= firstCached ? slot.sizeBytes : 0;
        }
        range.clear();
    }

    /** Closes the open segment; the next entry starts a new one. */
    public synchronized void closeSegment() {
        if (!segments.isEmpty() && !segments.getLast().closed) {
            segments.getLast().closed = true;
            var _ = change(segments.getLast().last, writer::finish);
        }
    }

    /** The size of each closed segment, by its last index. */
    public synchronized NavigableMap<Long, Long> closedSegmentBytes() {
        var sizes = new TreeMap<Long, Long>();
        for (Segment segment : segments) {
            if (segment.closed) {
                sizes.put(segment.last, (long) segment.sizeBytes);
            }
        }
        return sizes;
    }

    /** Deletes the closed segments that end at or before an index, which a checkpoint covers. */
    public CompletableFuture<Long> purgeUpTo(long index) {
        // It takes Ratis' lock, which comes before this monitor.
        updateSnapshotIndexFromStateMachine();
        Invariant.check(index <= getSnapshotIndex(), "only what a checkpoint holds is purged");
        return deleteUpTo(index);
    }

    @Override
    protected CompletableFuture<Long> purgeImpl(long index) {
        return purgeUpTo(index);
    }

    private synchronized CompletableFuture<Long> deleteUpTo(long index) {
        int count =
                (int) segments.stream().takeWhile(one -> one.closed && one.last <= index).count();
        if (count == 0) {
            // An earlier purge may still be on its way.
            return change(getStartIndex() - 1, () -> {});
        }
        long last = segments.get(count - 1).last;
        remove(slots.subList(0, (int) (last + 1 - getStartIndex())));
        segments.subList(0, count).clear();
        firstCached = Math.max(firstCached, last + 1);
        return change(last, () -> writer.purge(count));
    }

    /**
     * Makes room for a received snapshot, before that is durable. The entries before a conflict
     * with it are not known to be the leader's. Without the conflicting entry the log ends before
     * the snapshot, and so is deleted whole, even after a crash.
     */
    public void makeRoomFor(TermIndex snapshot) throws IOException {
        dropConflicting(snapshot);
        queue.sync();
        queue.requireWorking();
    }

    @Override
    public CompletableFuture<Long> onSnapshotInstalled(long index) {
        try (var _ = writeLock()) {
            updateSnapshotIndex(index);
            synchronized (this) {
                if (slot(index + 1) == null) {
                    closeSegment();
                }
                flushed = Math.max(flushed, index);
                var deleted = deleteUpTo(index);
                firstCached = slots.isEmpty() ? index + 1 : firstCached;
                return deleted;
            }
        }
    }

    /** Ratis syncs the new file, but not its name. */
    @Override
    public void persistMetadata(RaftStorageMetadata vote) throws IOException {
        if (!vote.equals(loadMetadata())) {
            parts.vote().persist(vote);
            queue.attempt(parts.disk()::syncNames);
        }
        queue.requireWorking();
    }

    @Override
    public RaftStorageMetadata loadMetadata() throws IOException {
        return parts.vote().getMetadata();
    }

    @Override
    public RaftLogMetrics getRaftLogMetrics() {
        return _ -> {};
    }

    @Override
    public void close() throws IOException {
        super.close();
        queue.close();
    }
}
