package io.trireme.store.ratis.files;

import com.google.common.io.MoreFiles;

import io.trireme.common.io.Durable;

import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.SnapshotRetentionPolicy;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.impl.FileListSnapshotInfo;

import java.io.Closeable;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.ReentrantLock;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The checkpoints in Ratis' state machine folder: {@code checkpoint-TERM-INDEX}, each a whole
 * RocksDB. Ratis sends the files of the newest to a member that lags, where {@link
 * ReceivedSnapshot} adds them to that member's checkpoints.
 */
public final class Snapshots implements StateMachineStorage {
    private static final Pattern NAME = Pattern.compile("checkpoint-(\\d+)-(\\d+)");
    private static final String DIGEST_SUFFIX = ".md5";
    private static final int KEPT = 2;

    /** A snapshot may be installed while another thread finishes a checkpoint. */
    private final ReentrantLock listing = new ReentrantLock();

    private volatile Path folder;
    private volatile SnapshotInfo latest;

    /** The checkpoints that are being sent, once for each transfer. */
    private final List<TermIndex> retained = new CopyOnWriteArrayList<>();

    @Override
    public void init(RaftStorage storage) throws IOException {
        open(storage.getStorageDir().getStateMachineDir().toPath());
    }

    /** Looks at what is in a folder, and throws away what a crash left unfinished. */
    public void open(Path stateMachineFolder) throws IOException {
        folder = stateMachineFolder;
        Files.createDirectories(folder);
        list(folder)
                .filter(path -> path.toString().endsWith(".new"))
                .forEach(DataFolder::deleteTree);
        refresh();
    }

    @Override
    public SnapshotInfo getLatestSnapshot() {
        return latest;
    }

    /**
     * The directory that Ratis replaces by a received snapshot, in steps that are not crash-safe.
     * It stays empty, because {@link ReceivedSnapshot#install} has taken the checkpoint by then.
     */
    @Override
    public File getSnapshotDir() {
        return folder.resolveSibling("received").toFile();
    }

    @Override
    public void format() {}

    /** Ratis asks after each snapshot; how many stay is ours to say. */
    @Override
    public void cleanupOldSnapshots(SnapshotRetentionPolicy policy) {}

    /** Where the next checkpoint is built; {@link #finish} makes it count. */
    public Path begin() {
        Path fresh = folder.resolve("checkpoint.new");
        DataFolder.deleteTree(fresh);
        return fresh;
    }

    public void finish(Path fresh, TermIndex entry) {
        Path target = folder.resolve("checkpoint-" + entry.getTerm() + "-" + entry.getIndex());
        try {
            if (Files.exists(target)) {
                DataFolder.deleteTree(fresh);
                return;
            }
            Files.move(fresh, target);
            Durable.sync(folder);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot keep " + target, e);
        }
        refresh();
        var _ = keepNewest(KEPT);
    }

    /** Deletes the older checkpoints; false if one stays because it is being sent. */
    public boolean keepNewest(int count) {
        listing.lock();
        try {
            List<Path> all = checkpoints(folder);
            List<Path> old = all.subList(0, Math.max(0, all.size() - count));
            List<Path> unused =
                    old.stream().filter(one -> !retained.contains(entryOf(one))).toList();
            unused.forEach(DataFolder::deleteTree);
            return unused.size() == old.size();
        } finally {
            listing.unlock();
        }
    }

    /**
     * Keeps a checkpoint until the result is closed. Otherwise a transfer that lasts longer than
     * two further checkpoints would fail, and under load every retry too.
     */
    public Closeable retain(TermIndex checkpoint) {
        retained.add(checkpoint);
        return () -> retained.remove(checkpoint);
    }

    /** Whether a checkpoint is being sent to another member. */
    public boolean isSending() {
        return !retained.isEmpty();
    }

    /** Looks again at what is there, after a snapshot was received. */
    public void refresh() {
        listing.lock();
        try {
            latest = latestFolder().map(Snapshots::describe).orElse(null);
        } finally {
            listing.unlock();
        }
    }

    /** Without a digest of ours Ratis computes one while it reads, and the receiver checks it. */
    private static SnapshotInfo describe(Path checkpoint) {
        return new FileListSnapshotInfo(
                files(checkpoint).stream().map(file -> new FileInfo(file, null)).toList(),
                entryOf(checkpoint));
    }

    public Optional<Path> latestFolder() {
        return newest(folder);
    }

    /** Copies a checkpoint for use as the live state: linked where files never change. */
    public static void copy(Path checkpoint, Path target) {
        DataFolder.deleteTree(target);
        try {
            Files.createDirectories(target);
            for (Path file : files(checkpoint)) {
                Path copy = target.resolve(file.getFileName());
                if (file.toString().endsWith(".sst")) {
                    Files.createLink(copy, file);
                } else {
                    Files.copy(file, copy);
                }
            }
            DataFolder.syncTree(target);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot copy " + checkpoint, e);
        }
    }

    public static TermIndex entryOf(Path checkpoint) {
        Matcher name = NAME.matcher(checkpoint.getFileName().toString());
        if (!name.matches()) {
            throw new IllegalArgumentException(checkpoint + " is not a checkpoint");
        }
        return TermIndex.valueOf(Long.parseLong(name.group(1)), Long.parseLong(name.group(2)));
    }

    /** The newest checkpoint in a folder. */
    public static Optional<Path> newest(Path folder) {
        return checkpoints(folder).reversed().stream().findFirst();
    }

    /** The last entry that a checkpoint in a folder holds, or -1. */
    public static long newestIndex(Path folder) {
        return newest(folder).map(path -> entryOf(path).getIndex()).orElse(-1L);
    }

    private static List<Path> checkpoints(Path folder) {
        return Files.isDirectory(folder)
                ? list(folder)
                        .filter(path -> NAME.matcher(path.getFileName().toString()).matches())
                        .sorted(Comparator.comparing(Snapshots::entryOf))
                        .toList()
                : List.of();
    }

    private static List<Path> files(Path checkpoint) {
        return list(checkpoint)
                .filter(path -> !path.toString().endsWith(DIGEST_SUFFIX))
                .sorted()
                .toList();
    }

    private static Stream<Path> list(Path folder) {
        try {
            return MoreFiles.listFiles(folder).stream();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + folder, e);
        }
    }
}
