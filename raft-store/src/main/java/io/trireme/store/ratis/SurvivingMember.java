package io.trireme.store.ratis;

import io.trireme.store.backup.BackupOrigin;
import io.trireme.store.backup.BackupSummary;
import io.trireme.store.backup.BackupWriter;
import io.trireme.store.core.RowView;
import io.trireme.store.ratis.config.StoreLimits;
import io.trireme.store.ratis.files.DataFolder;
import io.trireme.store.ratis.files.DataFolderException;
import io.trireme.store.ratis.files.MemberRecord;
import io.trireme.store.ratis.files.Snapshots;
import io.trireme.store.ratis.log.LogLock;
import io.trireme.store.ratis.log.RaftFiles;
import io.trireme.store.ratis.rows.Applied;
import io.trireme.store.ratis.rows.EntryWrite;
import io.trireme.store.ratis.rows.RocksFiles;
import io.trireme.store.ratis.rows.RocksRows;

import org.apache.ratis.server.protocol.TermIndex;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.Optional;

/**
 * The data directory of a stopped member, for recovery from a lost quorum. It writes a backup of
 * the member's state and of all later entries in its log.
 *
 * <p>It is unknown which of those entries were committed, so all are applied, as with etcd's {@code
 * --force-new-cluster}. A write with an unknown outcome may be included, and one that was
 * acknowledged while this member lagged is not. The directory is not modified.
 */
public final class SurvivingMember implements AutoCloseable {
    private final MemberRecord identity;
    private final Path group;
    private final DataFolder folder;
    private final LogLock lock;

    private SurvivingMember(MemberRecord identity, Path group, DataFolder folder, LogLock lock) {
        this.identity = identity;
        this.group = group;
        this.folder = folder;
        this.lock = lock;
    }

    /**
     * Locks the directory until this is closed, so that no server starts on it.
     *
     * @throws DataFolderException if it is not a member's, is marked as unusable, or is in use
     */
    public static SurvivingMember open(Path root) throws IOException {
        DataFolder folder = DataFolder.existing(root);
        MemberRecord identity = requireSurvivor(folder);
        Path group = requireGroup(folder, identity);
        return new SurvivingMember(identity, group, folder, LogLock.take(folder, group));
    }

    /** Like {@link #content}, without the lock, for a member that runs but receives no entries. */
    public static Content peek(Path root) throws IOException {
        DataFolder folder = DataFolder.existing(root);
        return content(folder, requireGroup(folder, requireSurvivor(folder)));
    }

    private static MemberRecord requireSurvivor(DataFolder folder) {
        MemberRecord record = folder.record();
        Optional<DataFolderException> unusable = record.findUnusable();
        // The marks of peers with another history say nothing about this data.
        if (unusable.isPresent() && record.find(MemberRecord.Mark.RETIRED).isEmpty()) {
            throw unusable.get();
        }
        return record;
    }

    private static Path requireGroup(DataFolder folder, MemberRecord identity) {
        Path group = folder.log(identity.clusterId());
        if (!Files.isDirectory(group.resolve("current"))) {
            throw new DataFolderException("the raft log in " + group + " is missing");
        }
        return group;
    }

    public String clusterId() {
        return identity.clusterId();
    }

    public String member() {
        return identity.member();
    }

    /**
     * The recoverable content.
     *
     * @param stateBytes the size of the state's files, which a recovery copies
     * @param logBytes the size of the log, whose tail it applies to the copy
     * @param lastTerm the term of the last entry. Among several survivors, choose the one with the
     *     highest term, then the highest index
     */
    public record Content(long stateBytes, long logBytes, long lastTerm, long lastIndex) {}

    /** Reads the files' sizes and the end of the log, which takes a moment. */
    public Content content() throws IOException {
        return content(folder, group);
    }

    private static Content content(DataFolder folder, Path group) throws IOException {
        Optional<Path> checkpoint = Snapshots.newest(group.resolve("sm"));
        TermIndex received = checkpoint.map(Snapshots::entryOf).orElse(TermIndex.valueOf(0, -1));
        TermIndex last =
                RaftFiles.last(group)
                        .filter(entry -> entry.compareTo(received) > 0)
                        .orElse(received);
        long checkpointBytes = checkpoint.isPresent() ? DataFolder.sizeBytes(checkpoint.get()) : 0;
        return new Content(
                Math.max(DataFolder.sizeBytes(folder.state()), checkpointBytes),
                DataFolder.sizeBytes(group.resolve("current")),
                last.getTerm(),
                last.getIndex());
    }

    /**
     * The result of a recovery.
     *
     * @param replayed the number of entries that were in the log but not in the state
     */
    public record Recovered(BackupSummary backup, long replayed) {}

    /**
     * Writes a backup.
     *
     * @param scratch a directory that does not exist yet, on any disk with space for the state; it
     *     is deleted afterwards
     */
    public Recovered backup(Path scratch, Path file, Instant now) throws IOException {
        try {
            Files.createDirectories(scratch);
            State newest = newestState(scratch);
            if (newest.index() >= 0) {
                copy(newest.folder(), scratch.resolve("state"));
            }
            try (var rows =
                    RocksRows.open(
                            scratch.resolve("state"),
                            scratch.resolve("native"),
                            StoreLimits.DEFAULT)) {
                TermIndex start = Applied.of(rows).orElse(TermIndex.valueOf(0, -1));
                long last = replay(rows, start).getIndex();
                return new Recovered(write(rows, file, now), last - start.getIndex());
            }
        } finally {
            DataFolder.deleteTree(scratch);
        }
    }

    /**
     * Reads everything that {@link #backup} would.
     *
     * @param scratch a directory for RocksDB's native library; it is deleted afterwards
     * @throws DataFolderException if anything is damaged
     */
    public void check(Path scratch) throws IOException {
        try {
            RaftFiles.readAfter(newestState(scratch).index(), group, _ -> {});
        } finally {
            DataFolder.deleteTree(scratch);
        }
    }

    /**
     * @param index of the last entry that it holds, or -1
     */
    private record State(Path folder, long index) {}

    /** A checkpoint that is newer than the state was received just before the member stopped. */
    private State newestState(Path scratch) throws IOException {
        try (var rocks = new RocksFiles(scratch.resolve("native"), StoreLimits.DEFAULT)) {
            var live = new State(folder.state(), rocks.checkState(folder.state()));
            Optional<State> received =
                    Snapshots.newest(group.resolve("sm"))
                            .map(path -> new State(path, Snapshots.entryOf(path).getIndex()))
                            .filter(checkpoint -> checkpoint.index() > live.index());
            received.map(State::folder).ifPresent(rocks::checkCheckpoint);
            return received.orElse(live);
        }
    }

    /** Real copies: RocksDB must not be able to touch the member's files. */
    private static void copy(Path from, Path to) throws IOException {
        Files.createDirectories(to);
        for (Path file : DataFolder.list(from)) {
            if (Files.isRegularFile(file)) {
                Files.copy(file, to.resolve(file.getFileName()));
            }
        }
    }

    private TermIndex replay(RocksRows rows, TermIndex start) throws IOException {
        RaftFiles.readAfter(start.getIndex(), group, entry -> EntryWrite.replay(rows, entry));
        return Applied.of(rows).orElse(start);
    }

    private BackupSummary write(RocksRows rows, Path file, Instant now) throws IOException {
        var origin = new BackupOrigin(identity.clusterId(), identity.member(), now, false);
        try (var channel =
                        FileChannel.open(
                                file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
                RowView view = rows.view()) {
            var out = new BufferedOutputStream(Channels.newOutputStream(channel));
            BackupSummary summary = BackupWriter.write(view, origin, out);
            out.flush();
            channel.force(true);
            return summary;
        }
    }

    @Override
    public void close() throws IOException {
        lock.close();
    }
}
