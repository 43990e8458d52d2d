package io.trireme.store.ratis.files;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.store.ClusterVersion;
import io.trireme.store.ratis.config.StoreConfig;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A member's folder: {@code member} says whose it is, {@code raft} is Ratis', {@code state} holds
 * the live RocksDB, {@code native} its code. {@code differs}, if it is there, says that the state
 * is not the other members', {@code removed} that those do without this member. {@code enrollment}
 * is what the group knows the folder by ({@link Enrollment}). {@code founder} says that the member
 * founded its cluster. {@code retired} says why the member must never run again on data that is
 * intact.
 */
public final class DataFolder {
    private static final Logger LOG = LoggerFactory.getLogger(DataFolder.class);
    private static final String IDENTITY = "member";
    private static final String CLUSTER = "cluster ";
    private static final String MEMBER = "member ";
    private static final String DIFFERS = "differs";
    private static final String REMOVED = "removed";
    private static final String RETIRED = "retired";
    private static final String FOUNDER = "founder";
    private static final String FOUNDED =
            "this member founded its cluster with a build of version " + ClusterVersion.CURRENT;

    private final Path root;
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
            Path identity = folder.root.resolve(IDENTITY);
            if (Files.notExists(identity)) {
                folder.requireEmpty();
                syncParents(folder.root);
                folder.closeToOthers();
                folder.claim(folder.identityOf(config));
                return folder;
            }
            List<String> found = folder.readIdentity();
            List<String> expected = folder.identityOf(config);
            if (isOfAnother(found, expected) && Enrollment.isUnused(folder)) {
                // Its configuration was corrected before it found its cluster.
                folder.claim(expected);
            } else {
                folder.check(found, expected);
            }
            if (Files.exists(folder.file(RETIRED))) {
                throw new DataFolderException(Files.readString(folder.file(RETIRED)).strip());
            }
            folder.requireServable();
            folder.closeToOthers();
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
        if (!Files.isRegularFile(root.resolve(IDENTITY))) {
            throw new DataFolderException(
                    root + " has no file 'member': it is not a store's data directory");
        }
        return new DataFolder(root);
    }

    /** Whether a member may have used a directory. One that cannot be read counts as used. */
    public static boolean isClaimed(Path root) {
        return !Files.notExists(root.resolve(IDENTITY));
    }

    /** Whose a folder is. */
    public record Identity(String clusterId, String member) {}

    /**
     * @throws DataFolderException if it is of another format, or is marked not to be served
     */
    public Identity identity() throws IOException {
        List<String> lines = readIdentity();
        if (lines.size() != 3
                || !lines.getFirst().equals(DataFormat.line(version))
                || !lines.get(1).startsWith(CLUSTER)
                || !lines.get(2).startsWith(MEMBER)) {
            throw new DataFolderException(
                    "data directory %s has an unknown format or its file 'member' is damaged"
                            .formatted(root));
        }
        // The marks of peers with another history say nothing about this data.
        if (Files.notExists(file(RETIRED))) {
            requireServable();
        }
        return new Identity(
                lines.get(1).substring(CLUSTER.length()), lines.get(2).substring(MEMBER.length()));
    }

    private List<String> identityOf(StoreConfig config) {
        return List.of(
                DataFormat.line(version), CLUSTER + config.clusterId(), MEMBER + config.self());
    }

    private List<String> readIdentity() throws IOException {
        List<String> lines = Files.readAllLines(root.resolve(IDENTITY));
        Optional<ClusterVersion> found = lines.stream().findFirst().flatMap(DataFormat::parse);
        if (found.isPresent()) {
            DataFormat.requireSupported(found.get(), this);
            version = found.get();
        }
        return lines;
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
        try {
            List<String> lines = new ArrayList<>(Files.readAllLines(root.resolve(IDENTITY)));
            lines.set(0, DataFormat.line(committed));
            claim(lines);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot record the cluster version in " + root, e);
        }
        DataFormat.requireSupported(committed, this);
        version = committed;
    }

    public void markFounder() {
        mark(FOUNDER, FOUNDED);
    }

    /** Whether the member founded its cluster, and has had no upgrade to a newer version since. */
    public boolean isFounder() {
        try {
            return Files.exists(file(FOUNDER))
                    && Arrays.equals(
                            Files.readAllBytes(file(FOUNDER)), (FOUNDED + "\n").getBytes(UTF_8));
        } catch (IOException e) {
            throw new DataFolderException(file(FOUNDER) + " cannot be read: " + e, e);
        }
    }

    public Path raft() {
        return root.resolve("raft");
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

    private void claim(List<String> identity) throws IOException {
        writeDurably(IDENTITY, String.join("\n", identity) + "\n");
    }

    /** Whether a folder of this format is another member's, or another cluster's. */
    private static boolean isOfAnother(List<String> found, List<String> expected) {
        return found.size() == expected.size()
                && found.getFirst().equals(expected.getFirst())
                && !found.equals(expected);
    }

    private void check(List<String> found, List<String> expected) {
        if (found.equals(expected)) {
            return;
        }
        if (!isOfAnother(found, expected)) {
            throw new DataFolderException(
                    "data directory %s has a different format (%s) than this version's (%s), or its file 'member' is damaged"
                            .formatted(
                                    root,
                                    found.isEmpty() ? "none" : found.getFirst(),
                                    DataFormat.line(ClusterVersion.CURRENT)));
        }
        throw new DataFolderException(
                "data directory %s belongs to %s, %s, but this is %s, %s; check its name, cluster-id and data-dir"
                        .formatted(
                                root,
                                found.get(1),
                                found.get(2),
                                expected.get(1),
                                expected.get(2)));
    }

    private void requireServable() throws IOException {
        for (String name : List.of(DIFFERS, REMOVED)) {
            Path mark = root.resolve(name);
            if (Files.exists(mark)) {
                throw new DataFolderException(
                        "data directory %s cannot be used: %s; move it away, remove the member if it is still listed, and add it again with an empty directory"
                                .formatted(root, Files.readString(mark).strip()));
            }
        }
    }

    /** The next start will refuse to serve this state. */
    public void markDiffering(String sentence) {
        mark(DIFFERS, sentence);
    }

    /** The next start will refuse to be this member. */
    public void markRemoved(String sentence) {
        mark(REMOVED, sentence);
    }

    /** Every later start fails with this message. A recovery can still read the data. */
    public void markRetired(String message) {
        mark(RETIRED, message);
    }

    private void mark(String name, String sentence) {
        try {
            writeDurably(name, sentence + "\n");
        } catch (IOException e) {
            throw new UncheckedIOException("cannot mark " + root + " as " + name, e);
        }
    }

    /** But for what a crash left of the file that claims the folder. */
    private void requireEmpty() throws IOException {
        Path claim = unfinished(IDENTITY);
        try (Stream<Path> files = Files.list(root)) {
            if (files.anyMatch(file -> !file.equals(claim))) {
                throw new DataFolderException(
                        "data directory "
                                + root
                                + " is not empty and has no file 'member': it is not a store's data directory");
            }
        }
    }

    private Path unfinished(String name) {
        return root.resolve(name + ".new");
    }

    void writeDurably(String name, String content) throws IOException {
        publish(Files.writeString(unfinished(name), content), root.resolve(name));
    }

    /** Syncs a finished file or directory, and gives it its final name atomically and durably. */
    public static void publish(Path source, Path target) throws IOException {
        syncTree(source);
        Files.move(source, target, StandardCopyOption.ATOMIC_MOVE);
        sync(target.toAbsolutePath().getParent());
    }

    /** Makes the names in a folder durable. */
    public static void sync(Path folder) throws IOException {
        try (var file = FileChannel.open(folder, StandardOpenOption.READ)) {
            file.force(true);
        }
    }

    /** Syncs a directory and everything below it. */
    public static void syncTree(Path directory) throws IOException {
        try (Stream<Path> paths = Files.walk(directory)) {
            for (Path path : paths.toList()) {
                sync(path);
            }
        }
    }

    /** Syncs the names that lead to a directory, as far as this process can have created them. */
    public static void syncParents(Path directory) throws IOException {
        // The file system above a mount point may not support fsync.
        Object device = Files.getAttribute(directory, "unix:dev");
        Path parent = directory.toRealPath().getParent();
        while (parent != null
                && Files.isWritable(parent)
                && Files.isReadable(parent)
                && Files.getAttribute(parent, "unix:dev").equals(device)) {
            sync(parent);
            parent = parent.getParent();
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
