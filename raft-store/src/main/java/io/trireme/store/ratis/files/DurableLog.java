package io.trireme.store.ratis.files;

import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.function.Consumer;

/**
 * The syncs that Ratis 3.3 omits in its log, and the upkeep of the {@link FlushMark}. Ratis syncs
 * no directory and no truncation, so a power cut could undo a vote or lose a whole segment.
 *
 * <p>Each task of the log worker is durable before the next begins. {@link RaftFiles#recover}
 * therefore has at most one task to finish.
 */
public final class DurableLog implements Closeable {
    private final Path directory;
    private final RaftLog log;
    private final FlushMarkWriter mark;

    private DurableLog(Path directory, RaftLog log, FlushMarkWriter mark) {
        this.directory = directory;
        this.log = log;
        this.mark = mark;
    }

    /**
     * Opens a member's log, and adds the syncs until it is closed. This must be the last step of
     * the state machine's initialization: the snapshot is known then, and no call has been served.
     */
    public static void attach(
            RaftServer.Division division, RaftStorage storage, Consumer<Throwable> onFault)
            throws IOException {
        RaftLog log = LogHooks.openLog(division);
        Path directory = storage.getStorageDir().getCurrentDir().toPath();
        var durable = new DurableLog(directory, log, FlushMarkWriter.open(directory, onFault));
        try {
            // Ratis counts all that it read as flushed, even if a killed process never synced it.
            durable.syncLastSegment();
            durable.syncDirectory();
            Path group = directory.getParent();
            DataFolder.sync(storage.getStorageDir().getStateMachineDir().toPath());
            DataFolder.sync(group);
            DataFolder.sync(group.getParent());
            DataFolder.sync(group.getParent().getParent());
            durable.syncMark();
            new LogHooks(durable, onFault).install(division, storage);
        } catch (IOException | RuntimeException e) {
            Closing.after(e, durable);
            throw e;
        }
    }

    /** Syncs the rename by which Ratis has just stored the members. */
    public static void syncMembers(RaftStorage storage) {
        try {
            DataFolder.sync(storage.getStorageDir().getCurrentDir().toPath());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot sync the list of members", e);
        }
    }

    /** The log is synced up to this index, and nothing has acknowledged that yet. */
    void flushed(long index) throws IOException {
        mark.write(new FlushMark(index));
    }

    void truncating() throws IOException {
        mark.writeAndSync(FlushMark.TRUNCATING);
    }

    void syncDirectory() throws IOException {
        DataFolder.sync(directory);
    }

    void syncLastSegment() throws IOException {
        var segments = SegmentName.list(directory);
        if (!segments.isEmpty()) {
            DataFolder.sync(segments.getLast().file());
        }
    }

    void syncMark() throws IOException {
        mark.writeAndSync(new FlushMark(log.getFlushIndex()));
    }

    @Override
    public void close() throws IOException {
        mark.close();
    }
}
