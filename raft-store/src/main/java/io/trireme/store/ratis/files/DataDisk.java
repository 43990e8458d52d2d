package io.trireme.store.ratis.files;

import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The disk that a data folder lies on, and whether it is to blame for a failure: what breaks on a
 * full disk looks like damage.
 *
 * @param disk an existing directory on the disk
 */
public record DataDisk(Path folder, Path disk, long roomMinBytes) {
    /**
     * What is free when a member starts, and stays free beside a backup: RocksDB's code of 17 MB,
     * which each start unpacks, a write buffer and segments of the log. Without a limit, a member
     * on a full disk would come and go, and disturb the others each time.
     */
    private static final long ROOM_MIN_BYTES = 64L << 20;

    /** ENOSPC and EDQUOT, where the system speaks English. */
    private static final List<String> FULL =
            List.of("No space left on device", "Disk quota exceeded");

    /**
     * @param folder may not be there yet
     */
    public static DataDisk of(Path folder) {
        Path there = folder.toAbsolutePath();
        while (!Files.exists(there) && there.getParent() != null) {
            there = there.getParent();
        }
        return new DataDisk(folder, there, ROOM_MIN_BYTES);
    }

    /** Unlike a FileStore, this also works in a chroot whose root is not a mount point. */
    public static DiskSpace space(Path directory) throws IOException {
        File file = directory.toRealPath().toFile();
        return new DiskSpace(file.getUsableSpace(), file.getTotalSpace());
    }

    public DiskSpace space() {
        try {
            return space(disk);
        } catch (IOException e) {
            throw new UncheckedIOException("the disk of " + folder + " cannot be checked", e);
        }
    }

    /**
     * @throws DiskFullException if a member could not go on for long
     */
    public void requireRoom() {
        DiskSpace space = space();
        if (space.freeBytes() < roomMinBytes) {
            throw new DiskFullException(sentence(space));
        }
    }

    /** The bytes that must be freed before a member can write so many more and go on. */
    public long shortfallBytes(long bytes) {
        return Math.max(0, bytes - (space().freeBytes() - roomMinBytes));
    }

    /**
     * What to tell in place of a failure, if the disk is its cause. On a disk without room any
     * trouble with files counts as that: what else is wrong shows once there is room.
     */
    public Optional<DiskFullException> findFull(Throwable failure) {
        DiskSpace space;
        try {
            space = space();
        } catch (UncheckedIOException e) {
            failure.addSuppressed(e);
            return Optional.empty();
        }
        boolean scarce = space.freeBytes() < roomMinBytes;
        boolean full =
                Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                        .filter(DataDisk::isOfFiles)
                        .anyMatch(cause -> scarce || saysFull(cause));
        return full
                ? Optional.of(new DiskFullException(sentence(space), failure))
                : Optional.empty();
    }

    private static boolean isOfFiles(Throwable cause) {
        return cause instanceof IOException || cause instanceof RocksDBException;
    }

    private static boolean saysFull(Throwable cause) {
        if (cause instanceof RocksDBException e
                && e.getStatus() != null
                && e.getStatus().getSubCode() == Status.SubCode.NoSpace) {
            return true;
        }
        return FULL.stream().anyMatch(String.valueOf(cause.getMessage())::contains);
    }

    private String name() {
        try {
            return Files.getFileStore(disk).toString();
        } catch (IOException _) {
            return "its file system"; // The mount table does not have it.
        }
    }

    private String sentence(DiskSpace space) {
        return "the disk of %s is full: %s has %d of %d MiB free%s; free up space there, no data is damaged"
                .formatted(
                        folder,
                        name(),
                        space.freeBytes() >> 20,
                        space.sizeBytes() >> 20,
                        space.freeBytes() < roomMinBytes
                                ? ", and the store needs " + (roomMinBytes >> 20)
                                : ", but no inodes, or a quota is used up");
    }
}
