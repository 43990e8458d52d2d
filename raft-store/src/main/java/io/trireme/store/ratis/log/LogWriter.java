package io.trireme.store.ratis.log;

import io.trireme.store.ratis.metrics.StoreMetrics;

import org.apache.ratis.proto.RaftProtos.LogEntryProto;

import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * The changes of the log's files, in an order that {@link LogRecovery} can finish after a power
 * cut. Entries are durable after {@link #flush}. The other changes flush them first, and are
 * durable when they return, except {@link #finish}. One thread at a time may call it.
 */
final class LogWriter implements Closeable {
    private static final byte[] ZEROS = new byte[64 << 10];

    private final LogDisk disk;
    private final LogDisk.File mark;
    private final StoreMetrics metrics;
    private final int preallocatedBytes;
    private final List<Segment> segments = new ArrayList<>();
    private byte[] buffer = new byte[0];

    /** The segment that takes entries, or null. */
    private Segment open;

    private int writtenBytes;
    private int allocatedBytes;
    private long written;
    private boolean dirty;

    /**
     * @param preallocatedBytes the step by which a file grows. Zeros ahead of the entries spare
     *     most syncs the file's size, and show which sectors were not written.
     */
    LogWriter(LogDisk disk, int preallocatedBytes, StoreMetrics metrics) throws IOException {
        this.preallocatedBytes = preallocatedBytes;
        this.disk = disk;
        this.metrics = metrics;
        this.mark = disk.open(FlushMark.FILE);
    }

    /** Takes over the recovered log, which a killed process may not have synced. */
    void resume(List<Segment> recovered, long last) throws IOException {
        for (Segment segment : recovered) {
            segment.file = disk.open(segment.name.file());
            segments.add(segment);
        }
        if (!segments.isEmpty()) {
            Segment newest = segments.getLast();
            newest.file.sync();
            open = newest.closed ? null : newest;
            writtenBytes = newest.sizeBytes;
            allocatedBytes = writtenBytes;
        }
        syncNames();
        markDurably(last);
    }

    /** The mark must cover a segment before any entry of it can be torn. */
    void start(Segment segment) throws IOException {
        segment.file = disk.open(segment.name.file());
        segments.add(segment);
        open = segment;
        writtenBytes = 0;
        allocatedBytes = 0;
        write(LogSegmentFile.HEADER, LogSegmentFile.HEADER.length);
        sync(segment.file);
        syncNames();
        markDurably(segment.start - 1);
    }

    void append(LogEntryProto entry) throws IOException {
        int size = LogSegmentFile.sizeOf(entry);
        if (buffer.length < size) {
            buffer = new byte[size];
        }
        LogSegmentFile.encode(entry, buffer);
        write(buffer, size);
        written = entry.getIndex();
        dirty = true;
    }

    private void write(byte[] bytes, int length) throws IOException {
        metrics.logProgress().taskStarted();
        open.file.write(writtenBytes, bytes, length);
        writtenBytes += length;
        if (writtenBytes > allocatedBytes) {
            allocatedBytes = Math.ceilDiv(writtenBytes, preallocatedBytes) * preallocatedBytes;
            for (int at = writtenBytes; at < allocatedBytes; at += ZEROS.length) {
                open.file.write(at, ZEROS, Math.min(ZEROS.length, allocatedBytes - at));
            }
        }
    }

    /** Syncs the appended entries. The mark says so before anything acknowledges them. */
    void flush() throws IOException {
        if (dirty) {
            long begun = System.nanoTime();
            sync(open.file);
            metrics.logSynced(System.nanoTime() - begun);
            writeMark(new FlushMark(written));
            dirty = false;
        }
    }

    /** Closes the open segment. A power cut may open it again, until the next one has started. */
    void finish() throws IOException {
        flush();
        open.file.truncate(writtenBytes);
        rename(open, written);
        open = null;
    }

    /** Removes an entry and all after it. Its segment is closed, or deleted if it is empty. */
    void truncate(EntrySlot first) throws IOException {
        flush();
        writeMark(FlushMark.TRUNCATING);
        sync(mark);
        long last = first.header.getIndex() - 1;
        while (!segments.isEmpty() && segments.getLast().start > last) {
            delete(segments.removeLast());
        }
        if (first.segment.start <= last) {
            first.segment.file.truncate(first.offset);
            sync(first.segment.file);
            rename(first.segment, last);
        }
        open = null;
        syncNames();
        markDurably(last);
    }

    /** Deletes the oldest segments, which are closed and which a durable checkpoint covers. */
    void purge(int count) throws IOException {
        flush();
        for (int i = 0; i < count; i++) {
            delete(segments.removeFirst());
        }
        syncNames();
    }

    private void rename(Segment segment, long last) throws IOException {
        SegmentName closed = segment.name.closedAt(last);
        disk.rename(segment.name.file(), closed.file());
        segment.name = closed;
    }

    private void delete(Segment segment) throws IOException {
        metrics.logProgress().taskStarted();
        segment.file.close();
        disk.delete(segment.name.file());
    }

    private void markDurably(long last) throws IOException {
        written = last;
        writeMark(new FlushMark(last));
        sync(mark);
    }

    private void writeMark(FlushMark value) throws IOException {
        byte[] bytes = value.encode();
        mark.write(0, bytes, bytes.length);
    }

    /** May run beside the other methods, so that a commit waits for one sync only. */
    void syncMark() throws IOException {
        mark.sync();
    }

    /** Each sync is timed alone, or the health model would take several slow ones for a stall. */
    private void sync(LogDisk.File file) throws IOException {
        metrics.logProgress().taskStarted();
        file.sync();
    }

    private void syncNames() throws IOException {
        metrics.logProgress().taskStarted();
        disk.syncNames();
    }

    /** Leaves the files of a clean stop: no preallocated zeros, and an exact mark. */
    void settle() throws IOException {
        if (open != null) {
            open.file.truncate(writtenBytes);
        }
        syncMark();
    }

    @Override
    public void close() throws IOException {
        try (mark) {
            for (Segment segment : segments) {
                segment.file.close();
            }
        }
    }
}
