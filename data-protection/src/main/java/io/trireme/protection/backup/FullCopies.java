package io.trireme.protection.backup;

import io.trireme.config.ServerConfig;
import io.trireme.store.Backup;
import io.trireme.store.Store;
import io.trireme.store.ratis.files.DataDisk;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;

/**
 * The taking of a server's full copies of its store, for the scheduled backups and for the archive,
 * and the space that they leave free. Thread-safe.
 */
public record FullCopies(ServerConfig config, Store store, FreeSpace free) {
    /** The least that a copy leaves free. A disk other than the store's may be the system's. */
    private static final long RESERVE_BYTES = 1L << 30;

    /** The free space of a directory's file system. */
    public interface FreeSpace {
        FreeSpace REAL = path -> DataDisk.space(path).freeBytes();

        long bytes(Path directory) throws IOException;
    }

    /** The form in which a file holds a backup. */
    public interface Encoding {
        void write(Backup backup, OutputStream out) throws IOException;
    }

    /** Writes the store's present state to a file, which the caller then verifies. */
    public void write(NewFile file, Encoding encoding) throws IOException {
        // The store first writes a temporary copy to its own disk.
        requireFree(config.dataDir(), store.space().inUseBytes());
        try (Backup backup = store.backup()) {
            file.write(out -> encoding.write(backup, out));
        }
    }

    /** The bytes that copies may still take on a directory's disk; negative if it is short. */
    public long spareBytes(Path directory) throws IOException {
        return free.bytes(directory) - reserveBytes();
    }

    /** Requires room for more bytes on a directory's disk. */
    public void requireFree(Path directory, long neededBytes) throws IOException {
        long spare = spareBytes(directory);
        if (spare < neededBytes) {
            throw new IOException(
                    "the disk of %s is short of %d MiB: backups and the archive must leave %d MiB free"
                            .formatted(
                                    directory,
                                    Math.ceilDiv(neededBytes - spare, 1 << 20),
                                    reserveBytes() >> 20));
        }
    }

    private long reserveBytes() {
        return Math.max(RESERVE_BYTES, 2 * store.space().inUseBytes());
    }
}
