package io.trireme.store.ratis.files;

import io.trireme.store.ratis.config.StoreConfig;

import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.File;
import java.io.IOException;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The checks and the crash recovery of Ratis' files, before Ratis reads them (decision 0042). The
 * checks reject what Ratis would ignore: a log that lacks entries which it had synced or which the
 * state holds, and an impossible vote or term.
 */
public final class RaftFiles {
    private static final Logger LOG = LoggerFactory.getLogger(RaftFiles.class);

    /** The files that Ratis creates before it has formatted a group's directory. */
    private static final Set<String> UNFORMATTED = Set.of("in_use.lock", "raft-meta.tmp");

    private final Path folder;
    private final FlushMark mark;
    private final long checkpoint;

    private RaftFiles(Path group) throws IOException {
        this.folder = logDirectory(group);
        this.mark = FlushMark.read(folder);
        this.checkpoint = Snapshots.newestIndex(group.resolve("sm"));
    }

    private static Path logDirectory(Path group) {
        return group.resolve("current");
    }

    /**
     * A verified segment.
     *
     * @param last its last whole entry; a truncation may have changed only the name or the content
     */
    private record Segment(SegmentName name, long last, boolean torn) {}

    /** Whether a group's directory holds more than what an interrupted first start leaves. */
    public static boolean exist(Path group) {
        File[] children = group.toFile().listFiles();
        if (children == null) {
            return Files.exists(group) && !UNFORMATTED.contains(group.getFileName().toString());
        }
        return Stream.of(children).anyMatch(child -> exist(child.toPath()));
    }

    /**
     * Checks the folder of a group; looks only.
     *
     * @param applied the last entry that the state holds, or -1
     * @param members who may have got this member's vote
     * @param changed whether it may also be one who was a member once
     */
    public static void check(Path group, long applied, Set<String> members, boolean changed)
            throws IOException {
        if (!Files.isDirectory(logDirectory(group))) {
            throw damaged(group, "it has no directory 'current'");
        }
        var files = new RaftFiles(group);
        files.checkVote(members, changed);
        files.checkLog(applied);
    }

    private void checkVote(Set<String> members, boolean changed) throws IOException {
        Path file = folder.resolve("raft-meta");
        if (!Files.exists(file)) {
            throw damaged(file, "it is missing");
        }
        var vote = new Properties();
        try (Reader in = Files.newBufferedReader(file, StandardCharsets.UTF_8)) {
            vote.load(in);
        } catch (IOException | IllegalArgumentException e) {
            throw damaged(file, "it cannot be read: " + e.getMessage());
        }
        String term = vote.getProperty("term", "");
        String votedFor = vote.getProperty("votedFor", "");
        if (!term.matches("\\d{1,18}")) {
            throw damaged(file, "it names no term");
        }
        boolean possible =
                members.contains(votedFor) || (changed && StoreConfig.isMemberId(votedFor));
        if (!votedFor.isEmpty() && !possible) {
            throw damaged(file, "it names a vote for '" + votedFor + "', which is not a member");
        }
    }

    /** A checkpoint that was received may be further than the log, which then goes on behind it. */
    private void checkLog(long applied) throws IOException {
        long held = Math.max(applied, checkpoint);
        List<Segment> log = liveSegments();
        if (!log.isEmpty() && log.getFirst().name().start() > held + 1) {
            throw damaged(
                    log.getFirst().name().file(),
                    "the log begins after entry %d, which is the last that the state holds"
                            .formatted(held));
        }
        long last = log.isEmpty() ? checkpoint : log.getLast().last();
        Path end = log.isEmpty() ? folder : log.getLast().name().file();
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
    private List<Segment> liveSegments() throws IOException {
        List<Segment> live = new ArrayList<>();
        for (SegmentName name : SegmentName.list(folder)) {
            long next = live.isEmpty() ? name.start() : live.getLast().last() + 1;
            if (mark.equals(FlushMark.TRUNCATING)
                    && name.start() > (live.isEmpty() ? checkpoint + 1 : next)) {
                break;
            }
            if (name.start() != next) {
                if (name.start() > checkpoint + 1) {
                    throw damaged(name.file(), "entry " + next + " is missing before it");
                }
                live.clear();
            }
            live.add(verify(name, LogSegmentFile.read(name.file())));
        }
        return live.isEmpty() || live.getLast().last() < checkpoint ? List.of() : live;
    }

    private Segment verify(SegmentName name, LogSegmentFile file) throws IOException {
        long last = Math.max(name.start() - 1, file.lastIndex());
        if (!file.wholeToTheEnd() && !mayBeTorn(name, file)) {
            throw damaged(name.file(), "entry %d does not match its checksum".formatted(last + 1));
        }
        return new Segment(name, last, !file.wholeToTheEnd());
    }

    /** Without a mark, nothing shows that the entries around a missing sector were unsynced. */
    private boolean mayBeTorn(SegmentName name, LogSegmentFile file) {
        return name.end().isEmpty()
                && ((mark.covers(name.start()) && file.lacksSector()) || file.torn());
    }

    /**
     * Finishes or undoes what a crash interrupted, and may itself be interrupted. If the files
     * {@link #exist}, they must have passed {@link #check}.
     */
    public static void recover(Path group) throws IOException {
        if (exist(group)) {
            // A killed process may not have synced the checkpoint that replaces the log.
            DataFolder.sync(Files.createDirectories(group.resolve("sm")));
            new RaftFiles(group).recoverLog();
        } else {
            DataFolder.deleteTree(group);
        }
    }

    private void recoverLog() throws IOException {
        List<Segment> live = liveSegments();
        for (SegmentName name : SegmentName.list(folder)) {
            if (live.stream().noneMatch(segment -> segment.name().equals(name))) {
                Files.delete(name.file());
                LOG.atInfo()
                        .addKeyValue("file", name.file())
                        .log("deleted an obsolete log segment");
            }
        }
        for (Segment segment : live) {
            SegmentName name = segment.name();
            if (segment.torn()) {
                dropTail(segment);
            } else if (segment.last() < name.start()) {
                Files.delete(name.file());
            } else if (name.end().isPresent() && name.end().get() != segment.last()) {
                Files.move(name.file(), name.closedAt(segment.last()));
            }
        }
    }

    private void dropTail(Segment segment) throws IOException {
        LogSegmentFile file = LogSegmentFile.read(segment.name().file());
        Path copy = TornTails.keep(folder.getParent(), segment.last() + 1, file.tail());
        file.cut();
        LOG.atWarn()
                .addKeyValue("file", segment.name().file())
                .addKeyValue("entry", segment.last() + 1)
                .addKeyValue("copy", copy)
                .log("truncated a log entry that a crash left incomplete");
    }

    /**
     * The size of each closed segment of a group's log, by its last index. A segment that is
     * deleted meanwhile has size zero.
     */
    public static NavigableMap<Long, Long> closedSegmentBytes(Path group) throws IOException {
        var sizes = new TreeMap<Long, Long>();
        for (SegmentName segment : SegmentName.list(logDirectory(group))) {
            segment.end().ifPresent(end -> sizes.put(end, segment.file().toFile().length()));
        }
        return sizes;
    }

    /**
     * Hands on the entries of a group's log behind one, in order; looks only. An entry that was
     * being appended at a crash is left out.
     *
     * @throws DataFolderException if the log does not reach that entry, or an entry is damaged
     */
    public static void readAfter(long index, Path group, Consumer<LogEntryProto> reader)
            throws IOException {
        var files = new RaftFiles(group);
        long next = index + 1;
        for (SegmentName segment : SegmentName.list(files.folder)) {
            if (segment.end().isPresent() && segment.end().get() < next) {
                continue;
            }
            if (segment.start() > next && files.mark.equals(FlushMark.TRUNCATING)) {
                break;
            }
            LogSegmentFile file = LogSegmentFile.read(segment.file());
            Segment verified = files.verify(segment, file);
            if (verified.torn()) {
                files.requireSynced(segment.file(), Math.max(index, verified.last()));
            }
            for (LogEntryProto entry : file.entries()) {
                if (entry.getIndex() > next) {
                    throw damaged(segment.file(), "entry " + next + " is missing before it");
                }
                if (entry.getIndex() == next) {
                    reader.accept(entry);
                    next++;
                }
            }
        }
    }

    /** The last whole entry of a group's log, if it has any; looks only, and checks no others. */
    public static Optional<TermIndex> last(Path group) throws IOException {
        for (SegmentName segment : SegmentName.list(logDirectory(group)).reversed()) {
            List<LogEntryProto> entries = LogSegmentFile.read(segment.file()).entries();
            if (!entries.isEmpty()) {
                return Optional.of(TermIndex.valueOf(entries.getLast()));
            }
        }
        return Optional.empty();
    }

    private static DataFolderException damaged(Path file, String how) {
        return new DataFolderException("the raft log is damaged: " + file + ": " + how);
    }
}
