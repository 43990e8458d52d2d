package io.trireme.store.ratis;

import static java.util.Objects.requireNonNull;

import io.trireme.store.backup.BackupOrigin;
import io.trireme.store.backup.BackupSummary;
import io.trireme.store.backup.BackupWriter;
import io.trireme.store.core.PendingRows;
import io.trireme.store.core.RowView;
import io.trireme.store.ratis.config.StoreLimits;
import io.trireme.store.ratis.files.DataFolder;
import io.trireme.store.ratis.files.DataFolderException;
import io.trireme.store.ratis.files.RaftFiles;
import io.trireme.store.ratis.files.Snapshots;
import io.trireme.store.ratis.rows.Applied;
import io.trireme.store.ratis.rows.EntryWrite;
import io.trireme.store.ratis.rows.RocksFiles;
import io.trireme.store.ratis.rows.RocksRows;
import io.trireme.store.ratis.rpc.RaftSettings;

import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.Optional;

/**
 * The data folder of a member that does not run, for when too few others are left to go on. Makes a
 * backup of all that it holds: its state, and every entry of its log behind that.
 *
 * <p>Nobody can say which of those entries were committed, so all count, as in etcd's {@code
 * --force-new-cluster}: a write that was answered as unknown may be there, and one that was
 * acknowledged while this member was behind is not. The folder stays as it is.
 */
public final class SurvivingMember implements AutoCloseable {
    private final DataFolder.Identity identity;
    private final Path group;
    private final DataFolder folder;
    private final Lock lock;

    private SurvivingMember(
            DataFolder.Identity identity, Path group, DataFolder folder, Lock lock) {
        this.identity = identity;
        this.group = group;
        this.folder = folder;
        this.lock = lock;
    }

    /**
     * Keeps a server from being started on the folder until this is closed.
     *
     * @throws DataFolderException if it is no member's, is marked not to be served, or is in use
     */
    public static SurvivingMember open(Path root) throws IOException {
        DataFolder folder = DataFolder.existing(root);
        DataFolder.Identity identity = folder.identity();
        Path group =
                folder.raft()
                        .resolve(RaftSettings.groupId(identity.clusterId()).getUuid().toString());
        if (!Files.isDirectory(group.resolve("current"))) {
            throw new DataFolderException("the raft log in " + group + " is missing");
        }
        return new SurvivingMember(identity, group, folder, lock(root, group));
    }

    /**
     * As a running server holds it.
     *
     * @param made whether a clean stop had left no file
     */
    private record Lock(Path file, FileChannel channel, boolean made) implements AutoCloseable {
        @Override
        public void close() throws IOException {
            channel.close();
            if (made) {
                Files.deleteIfExists(file);
            }
        }
    }

    private static Lock lock(Path root, Path group) throws IOException {
        Path file = group.resolve("in_use.lock");
        boolean made = Files.notExists(file);
        var channel = FileChannel.open(file, StandardOpenOption.WRITE, StandardOpenOption.CREATE);
        try {
            FileLock held = channel.tryLock();
            if (held != null) {
                return new Lock(file, channel, made);
            }
        } catch (OverlappingFileLockException e) {
            channel.close();
            throw new DataFolderException(inUse(root), e);
        } catch (IOException | RuntimeException e) {
            channel.close();
            throw e;
        }
        channel.close();
        throw new DataFolderException(inUse(root));
    }

    private static String inUse(Path root) {
        return "data folder " + root + " is in use: a server runs on it; stop it first";
    }

    public String clusterId() {
        return identity.clusterId();
    }

    public String member() {
        return identity.member();
    }

    /**
     * What is there to recover.
     *
     * @param stateBytes of the state's files, which a recovery copies
     * @param logBytes of the log, whose end it applies to the copy
     * @param lastTerm of the last entry; of several survivors' folders, take the one with the
     *     highest term, then the highest index
     */
    public record Content(long stateBytes, long logBytes, long lastTerm, long lastIndex) {}

    /** Looks at the files' sizes and the end of the log, which takes a moment. */
    public Content content() throws IOException {
        Optional<Path> checkpoint = Snapshots.newest(group.resolve("sm"));
        TermIndex received = checkpoint.map(Snapshots::entryOf).orElse(TermIndex.valueOf(0, -1));
        TermIndex last =
                RaftFiles.last(group)
                        .filter(entry -> entry.compareTo(received) > 0)
                        .orElse(received);
        long checkpointBytes = checkpoint.isPresent() ? sizeBytes(checkpoint.get()) : 0;
        return new Content(
                Math.max(sizeBytes(folder.state()), checkpointBytes),
                sizeBytes(group.resolve("current")),
                last.getTerm(),
                last.getIndex());
    }

    private static long sizeBytes(Path folder) throws IOException {
        long bytes = 0;
        if (Files.isDirectory(folder)) {
            try (var files = Files.list(folder)) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    bytes += Files.size(file);
                }
            }
        }
        return bytes;
    }

    /**
     * What was recovered.
     *
     * @param replayed entries that were in the log and not in the state
     */
    public record Recovered(BackupSummary backup, long replayed) {
        public Recovered {
            requireNonNull(backup, "backup");
        }
    }

    /**
     * Writes a backup.
     *
     * @param scratch a folder that is not there yet, on any disk with room for the state; it is
     *     deleted afterwards
     */
    public Recovered backup(Path scratch, Path file, Instant now) throws IOException {
        try {
            Files.createDirectories(scratch);
            copyState(scratch.resolve("state"));
            try (var rows =
                    RocksRows.open(
                            scratch.resolve("state"),
                            scratch.resolve("native"),
                            StoreLimits.DEFAULT)) {
                TermIndex start = applied(rows).orElse(TermIndex.valueOf(0, -1));
                long last = replay(rows, start).getIndex();
                return new Recovered(write(rows, file, now), last - start.getIndex());
            }
        } finally {
            DataFolder.deleteTree(scratch);
        }
    }

    /** A checkpoint that is newer than the state was received just before the member stopped. */
    private void copyState(Path target) throws IOException {
        try (var rocks = new RocksFiles(target.resolveSibling("native"), StoreLimits.DEFAULT)) {
            long live = rocks.checkState(folder.state());
            Optional<Path> checkpoint = Snapshots.newest(group.resolve("sm"));
            if (checkpoint.isPresent() && Snapshots.entryOf(checkpoint.get()).getIndex() > live) {
                rocks.checkCheckpoint(checkpoint.get());
                copy(checkpoint.get(), target);
            } else if (live >= 0) {
                copy(folder.state(), target);
            }
        }
    }

    /** Real copies: RocksDB must not be able to touch the member's files. */
    private static void copy(Path from, Path to) throws IOException {
        Files.createDirectories(to);
        try (var files = Files.list(from)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Files.copy(file, to.resolve(file.getFileName()));
            }
        }
    }

    private static Optional<TermIndex> applied(RocksRows rows) {
        try (RowView view = rows.view()) {
            return Applied.read(view);
        }
    }

    private TermIndex replay(RocksRows rows, TermIndex start) throws IOException {
        RaftFiles.readAfter(start.getIndex(), group, entry -> apply(rows, entry));
        return applied(rows).orElse(start);
    }

    private static void apply(RocksRows rows, LogEntryProto proto) {
        try (var write = new EntryWrite(rows)) {
            PendingRows changes =
                    proto.hasStateMachineLogEntry()
                            ? write.apply(EntryWrite.decode(proto.getStateMachineLogEntry()))
                                    .changes()
                            : write.noChanges();
            changes.put(Applied.ROW, Applied.encode(TermIndex.valueOf(proto)));
            write.finish(changes);
        }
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
