package io.trireme.store.ratis.files;

import com.google.common.io.MoreFiles;

import io.trireme.common.io.Durable;
import io.trireme.store.ClusterVersion;
import io.trireme.store.ratis.config.StoreConfig;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * A member's data directory: {@code member} holds its {@link MemberRecord}, {@code raft} is Ratis',
 * {@code state} holds the live RocksDB, and {@code native} its code. A process changes the record
 * through one instance.
 */
public final class DataFolder {
    private static final Logger LOG = LoggerFactory.getLogger(DataFolder.class);
    private final Path root;
    private final ReentrantLock updating = new ReentrantLock();
    private volatile ClusterVersion version = ClusterVersion.INITIAL;

    private DataFolder(Path root) {
        this.root = root;
    }

    /**
     * Claims a folder for a member if it is empty, or was claimed and never used; else checks that
     * it is this member's.
     */
    public static DataFolder open(StoreConfig config) {
        var folder = new DataFolder(config.dataFolder());
        try {
            // The values, Secrets among them, are for this user alone.
            Files.createDirectories(
                    folder.root,
                    PosixFilePermissions.asFileAttribute(
                            PosixFilePermissions.fromString("rwx------")));
            if (isClaimed(folder.root)) {
                folder.requireOwner(config);
                folder.closeToOthers();
            } else {
                folder.requireEmpty();
                Durable.createDirectories(folder.root);
                folder.closeToOthers();
                var first =
                        new MemberRecord(
                                folder.root,
                                folder.version,
                                config.clusterId(),
                                config.self(),
                                new TreeMap<>());
                Durable.write(folder.file(MemberFile.NAME), MemberFile.encode(first));
            }
        } catch (IOException e) {
            throw new DataFolderException(
                    "data directory " + folder.root + " cannot be used: " + e, e);
        }
        return folder;
    }

    /** A directory that already existed, such as a mount point, may be open to every user. */
    private void closeToOthers() throws IOException {
        var permissions = new HashSet<>(Files.getPosixFilePermissions(root));
        if (permissions.removeAll(PosixFilePermissions.fromString("------rwx"))) {
            try {
                Files.setPosixFilePermissions(root, permissions);
            } catch (IOException e) {
                // Only its owner may change it.
                LOG.atWarn()
                        .addKeyValue("directory", root)
                        .addKeyValue("reason", e.getMessage())
                        .log("other users can read the data directory");
            }
        }
    }

    /** A member's folder, to look at; nothing is made. */
    public static DataFolder existing(Path root) {
        if (!Files.isRegularFile(root.resolve(MemberFile.NAME))) {
            throw new DataFolderException(
                    root + " has no file 'member': it is not a store's data directory");
        }
        return new DataFolder(root);
    }

    /** Whether a member may have used a directory. One that cannot be read counts as used. */
    public static boolean isClaimed(Path root) {
        return !Files.notExists(root.resolve(MemberFile.NAME));
    }

    private void requireOwner(StoreConfig config) throws IOException {
        MemberRecord found = record();
        version = found.version();
        if (found.clusterId().equals(config.clusterId()) && found.member().equals(config.self())) {
            return;
        }
        if (!isUnused()) {
            throw new DataFolderException(
                    "data directory %s belongs to cluster %s, member %s, but this is cluster %s, member %s; check its name, cluster-id and data-dir"
                            .formatted(
                                    root,
                                    found.clusterId(),
                                    found.member(),
                                    config.clusterId(),
                                    config.self()));
        }
        // Its configuration was corrected before it found its cluster.
        update(old ->
                new MemberRecord(root, version, config.clusterId(), config.self(), old.marks()));
    }

    /** Whether the folder was only ever claimed: no log was begun in it, so it holds nothing. */
    public boolean isUnused() throws IOException {
        return record().enrollment().filter(one -> !one.takesPart()).isPresent()
                && list(raft()).isEmpty();
    }

    /**
     * Reads the record as it is stored now.
     *
     * @throws DataFolderException if it is damaged, unreadable or of a later build
     */
    public MemberRecord record() {
        try {
            return MemberFile.read(root);
        } catch (IOException e) {
            throw new DataFolderException("data directory " + root + " cannot be used: " + e, e);
        }
    }

    /** Changes the record durably. */
    public void update(UnaryOperator<MemberRecord> change) {
        updating.lock();
        try {
            MemberRecord before = record();
            MemberRecord after = change.apply(before);
            if (!after.equals(before)) {
                MemberFile.replace(before, after);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write the member record in " + root, e);
        } finally {
            updating.unlock();
        }
    }

    public void mark(MemberRecord.Mark mark, String text) {
        update(record -> record.with(mark, text));
    }

    /** The highest cluster version that this member has seen committed. */
    public ClusterVersion clusterVersion() {
        return version;
    }

    /**
     * Durably notes a committed cluster version, unless a higher one is noted. For one thread.
     *
     * @throws DataFolderException if this build does not support it
     */
    public void recordVersion(ClusterVersion committed) {
        if (version.isAtLeast(committed)) {
            return;
        }
        update(old ->
                new MemberRecord(root, committed, old.clusterId(), old.member(), old.marks()));
        MemberFile.requireSupported(committed, root);
        version = committed;
    }

    public Path raft() {
        return root.resolve("raft");
    }

    /** Ratis' directory of a cluster's group. */
    public Path log(String clusterId) {
        return raft().resolve(groupId(clusterId).toString());
    }

    public static UUID groupId(String clusterId) {
        return UUID.nameUUIDFromBytes(("trireme " + clusterId).getBytes(StandardCharsets.UTF_8));
    }

    /** The entries of a directory; none if it is missing. */
    public static List<Path> list(Path directory) throws IOException {
        return Files.exists(directory) ? MoreFiles.listFiles(directory) : List.of();
    }

    /** The size of the files in a directory. */
    public static long sizeBytes(Path directory) throws IOException {
        long bytes = 0;
        for (Path file : list(directory)) {
            bytes += Files.isRegularFile(file) ? Files.size(file) : 0;
        }
        return bytes;
    }

    public Path appliedMark() {
        return root.resolve("applied");
    }

    public Path state() {
        return root.resolve("state");
    }

    /** A state that is being put in place; left over only after a crash. */
    public Path stateNew() {
        return root.resolve("state.new");
    }

    /**
     * A new file that only who opened it can see, and that is gone when it is closed or the process
     * ends.
     */
    public FileChannel temporary() throws IOException {
        Path file = Files.createTempFile(root, "backup-", ".tmp");
        // Opening unlinks the name.
        return FileChannel.open(
                file,
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE);
    }

    Path file(String name) {
        return root.resolve(name);
    }

    /** RocksDB's native code; made anew by each start. */
    public Path library() {
        return root.resolve("native");
    }

    @Override
    public String toString() {
        return root.toString();
    }

    /** But for what a crash left of the file that claims the folder. */
    private void requireEmpty() throws IOException {
        if (!List.of(file(MemberFile.NAME + ".new")).containsAll(list(root))) {
            throw new DataFolderException(
                    "data directory "
                            + root
                            + " is not empty and has no file 'member': it is not a store's data directory");
        }
    }

    /** Syncs a finished file or directory, and gives it its final name atomically and durably. */
    public static void publish(Path source, Path target) throws IOException {
        syncTree(source);
        Durable.replace(source, target);
    }

    /** Syncs a directory and everything below it. */
    public static void syncTree(Path directory) throws IOException {
        try (Stream<Path> paths = Files.walk(directory)) {
            for (Path path : paths.toList()) {
                Durable.sync(path);
            }
        }
    }

    public static void deleteTree(Path folder) {
        if (!Files.exists(folder)) {
            return;
        }
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot delete " + folder, e);
        }
    }
}
