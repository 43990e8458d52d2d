package io.trireme.node.kubelet.stats;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Instant;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/** The space and inodes below a directory. It follows no link and enters no other file system. */
public final class DirectoryWalk extends SimpleFileVisitor<Path> {
    private static final long BLOCK_BYTES = 4096;

    /** Holes and hard links are looked for only in larger files, which bounds time and memory. */
    private static final long LARGE_BYTES = 1 << 20;

    private final Optional<Object> device;
    private final Set<Object> largeFiles = new HashSet<>();
    private long bytes;
    private long inodes;

    private DirectoryWalk(Path root) {
        this.device = findDevice(root);
    }

    /** Empty if the directory does not exist. */
    public static Optional<FsStats> measure(Path directory, Instant now) throws IOException {
        Optional<FsStats> fileSystem = FileSystems.find(directory, now);
        if (fileSystem.isEmpty()) {
            return fileSystem;
        }
        var walk = new DirectoryWalk(directory);
        Files.walkFileTree(directory, walk);
        return Optional.of(fileSystem.get().withUsage(walk.bytes, walk.inodes));
    }

    private static Optional<Object> findDevice(Path directory) {
        try {
            return Optional.of(
                    Files.getAttribute(directory, "unix:dev", LinkOption.NOFOLLOW_LINKS));
        } catch (IOException _) {
            // It was removed meanwhile.
            return Optional.empty();
        }
    }

    @Override
    public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
        return findDevice(directory).equals(device)
                ? visitFile(directory, attributes)
                : FileVisitResult.SKIP_SUBTREE;
    }

    @Override
    public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
        long size = attributes.size();
        if (size < LARGE_BYTES) {
            inodes++;
            bytes +=
                    attributes.isSymbolicLink() ? 0 : Math.ceilDiv(size, BLOCK_BYTES) * BLOCK_BYTES;
        } else if (largeFiles.add(attributes.fileKey())) {
            inodes++;
            bytes += FileSystems.findAllocatedBytes(file).orElse(size);
        }
        return Thread.currentThread().isInterrupted()
                ? FileVisitResult.TERMINATE
                : FileVisitResult.CONTINUE;
    }

    /** Containers remove files while they are counted. */
    @Override
    public FileVisitResult visitFileFailed(Path file, IOException e) {
        return FileVisitResult.CONTINUE;
    }

    @Override
    public FileVisitResult postVisitDirectory(Path directory, IOException e) {
        return FileVisitResult.CONTINUE;
    }
}
