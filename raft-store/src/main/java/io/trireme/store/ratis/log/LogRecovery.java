package io.trireme.store.ratis.log;

import io.trireme.store.ratis.files.DataFolderException;

import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The log of a member that does not run. It tells what a crash may have left from damage, which it
 * reports by a {@link DataFolderException}. Only {@link #recover} changes files.
 */
public final class LogRecovery {
    private static final Logger LOG = LoggerFactory.getLogger(LogRecovery.class);

    private final LogDisk disk;
    private final FlushMark mark;
    private final long checkpoint;

    /** Keeps the bytes that recovery drops. */
    public interface TailKeeper {
        /** Returns their durable file. */
        Path keep(long firstIndex, byte[] tail) throws IOException;
    }

    /**
     * A verified segment. An interrupted truncation may have changed only its name or its content.
     *
     * @param slots its whole entries, if they were asked for
     */
    record Live(Segment segment, List<EntrySlot> slots, boolean torn) {}

    /**
     * @param checkpoint the last entry of the newest checkpoint, or -1
     */
    public LogRecovery(LogDisk disk, long checkpoint) throws IOException {
        this.disk = disk;
        this.mark = FlushMark.read(disk);
        this.checkpoint = checkpoint;
    }

    /**
     * Rejects a log that lacks entries which it had synced or which the state holds. A received
     * checkpoint may be further than the log, which then goes on behind it.
     *
     * @param applied the last entry that the state holds, or -1
     */
    public void check(long applied) throws IOException {
        long held = Math.max(applied, checkpoint);
        List<Segment> log = liveSegments(false).stream().map(Live::segment).toList();
        if (!log.isEmpty() && log.getFirst().start > held + 1) {
            throw damaged(
                    path(log.getFirst().name),
                    "the log begins after entry %d, which is the last that the state holds"
                            .formatted(held));
        }
        long last = log.isEmpty() ? checkpoint : log.getLast().last;
        Path end = log.isEmpty() ? disk.path() : path(log.getLast().name);
        if (last < applied) {
            throw damaged(
                    end,
                    "the log ends before entry %d, which the state holds already"
                            .formatted(applied));
        }
        requireSynced(end, last);
    }

    private void requireSynced(Path end, long last) {
        if (last < mark.index()) {
            throw damaged(
                    end,
                    "entry %d is missing or incomplete, but the log was synced up to entry %d"
                            .formatted(last + 1, mark.index()));
        }
    }

    /** The segments that no interrupted purge, truncation or snapshot install was deleting. */
    private List<Live> liveSegments(boolean withSlots) throws IOException {
        List<Live> live = new ArrayList<>();
        for (SegmentName name : SegmentName.list(disk)) {
            long next = live.isEmpty() ? name.start() : live.getLast().segment().last + 1;
            if (mark.equals(FlushMark.TRUNCATING)
                    && name.start() > (live.isEmpty() ? checkpoint + 1 : next)) {
                break;
            }
            if (name.start() != next) {
                if (name.start() > checkpoint + 1) {
                    throw damaged(path(name), "entry " + next + " is missing before it");
                }
                live.clear();
            }
            live.add(verify(name, read(name), withSlots));
        }
        return live.isEmpty() || live.getLast().segment().last < checkpoint ? List.of() : live;
    }

    private Live verify(SegmentName name, LogSegmentFile file, boolean withSlots)
            throws IOException {
        var segment = new Segment(name.start());
        segment.name = name;
        segment.closed = name.end().isPresent();
        List<EntrySlot> slots = new ArrayList<>();
        for (LogEntryProto entry : withSlots ? file.entries() : List.<LogEntryProto>of()) {
            if (entry.getIndex() != segment.last + 1) {
                throw damaged(path(name), "entry %d is missing".formatted(segment.last + 1));
            }
            slots.add(new EntrySlot(segment, entry, LogSegmentFile.sizeOf(entry)));
            slots.getLast().evict();
        }
        segment.last = Math.max(segment.last, file.lastIndex());
        if (!file.wholeToTheEnd() && !mayBeTorn(name, file)) {
            throw damaged(
                    path(name), "entry %d does not match its checksum".formatted(segment.last + 1));
        }
        return new Live(segment, slots, !file.wholeToTheEnd());
    }

    /** Without a mark, nothing shows that the entries around a missing sector were unsynced. */
    private boolean mayBeTorn(SegmentName name, LogSegmentFile file) throws IOException {
        return name.end().isEmpty()
                && ((mark.covers(name.start()) && file.lacksSector()) || file.torn());
    }

    /**
     * Finishes or undoes what a crash interrupted, and may itself be interrupted. The log must have
     * passed {@link #check}.
     *
     * @return the segments that remain, none of them empty
     */
    public List<Live> recover(TailKeeper tails) throws IOException {
        List<Live> remaining = new ArrayList<>();
        for (Live live : liveSegments(true)) {
            Segment segment = live.segment();
            if (live.torn()) {
                dropTail(segment, tails);
            }
            if (live.slots().isEmpty()) {
                continue;
            }
            if (segment.closed && !segment.name.equals(segment.name.closedAt(segment.last))) {
                disk.rename(segment.name.file(), segment.name.closedAt(segment.last).file());
                segment.name = segment.name.closedAt(segment.last);
            }
            remaining.add(live);
        }
        for (SegmentName name : SegmentName.list(disk)) {
            if (remaining.stream().noneMatch(live -> live.segment().name.equals(name))) {
                disk.delete(name.file());
                LOG.atInfo().addKeyValue("file", path(name)).log("deleted an obsolete log segment");
            }
        }
        return remaining;
    }

    private void dropTail(Segment segment, TailKeeper tails) throws IOException {
        Path copy = tails.keep(segment.last + 1, read(segment.name).tail());
        try (LogDisk.File file = disk.open(segment.name.file())) {
            file.truncate(segment.sizeBytes);
            file.sync();
        }
        LOG.atWarn()
                .addKeyValue("file", path(segment.name))
                .addKeyValue("entry", segment.last + 1)
                .addKeyValue("copy", copy)
                .log("truncated a log entry that a crash left incomplete");
    }

    /** See {@link RaftFiles#readAfter}. */
    void readAfter(long index, Consumer<LogEntryProto> reader) throws IOException {
        long next = index + 1;
        for (SegmentName name : SegmentName.list(disk)) {
            if (name.end().isPresent() && name.end().get() < next) {
                continue;
            }
            if (name.start() > next && mark.equals(FlushMark.TRUNCATING)) {
                break;
            }
            LogSegmentFile file = read(name);
            Live verified = verify(name, file, false);
            if (verified.torn()) {
                requireSynced(path(name), Math.max(index, verified.segment().last));
            }
            for (LogEntryProto entry : file.entries()) {
                if (entry.getIndex() > next) {
                    throw damaged(path(name), "entry " + next + " is missing before it");
                }
                if (entry.getIndex() == next) {
                    reader.accept(entry);
                    next++;
                }
            }
        }
    }

    /** See {@link RaftFiles#last}. */
    Optional<TermIndex> last() throws IOException {
        for (SegmentName name : SegmentName.list(disk).reversed()) {
            List<LogEntryProto> entries = read(name).entries();
            if (!entries.isEmpty()) {
                return Optional.of(TermIndex.valueOf(entries.getLast()));
            }
        }
        return Optional.empty();
    }

    private LogSegmentFile read(SegmentName name) throws IOException {
        return new LogSegmentFile(disk.read(name.file()));
    }

    private Path path(SegmentName name) {
        return disk.path().resolve(name.file());
    }

    static DataFolderException damaged(Path file, String how) {
        return new DataFolderException("the raft log is damaged: " + file + ": " + how);
    }
}
