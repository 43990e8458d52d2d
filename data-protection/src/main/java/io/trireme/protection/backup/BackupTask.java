package io.trireme.protection.backup;

import io.trireme.config.ServerConfig;
import io.trireme.config.pki.PrivateFolder;
import io.trireme.protection.timeline.Timeline;
import io.trireme.store.Backup;
import io.trireme.store.Store;
import io.trireme.store.backup.BackupReader;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;

/** Takes one scheduled backup: checks the free space, writes, verifies, and deletes old ones. */
final class BackupTask {
    /** The least that a backup leaves free. A disk other than the store's may be the system's. */
    private static final long RESERVE_BYTES = 1L << 30;

    /** The free space of a directory's file system. */
    interface FreeSpace {
        long bytes(Path directory) throws IOException;
    }

    private final ServerConfig config;
    private final Store store;
    private final BackupDirectory directory;
    private final FreeSpace free;

    BackupTask(ServerConfig config, Store store, FreeSpace free) {
        this.config = config;
        this.store = store;
        this.directory = new BackupDirectory(config);
        this.free = free;
    }

    /** Returns the verified file. */
    Path run(Instant now) throws IOException {
        Path target = config.backups().directory();
        PrivateFolder.make(target);
        directory.deleteUnfinished();
        // The store first writes a temporary copy to its own disk.
        long storeBytes = store.space().inUseBytes();
        long reserve = Math.max(RESERVE_BYTES, 2 * storeBytes);
        requireSpace(config.dataDir(), storeBytes, reserve);
        try (var file = NewFile.begin(directory.file(now))) {
            try (Backup backup = store.backup()) {
                requireSpace(target, backup.sizeBytes(), reserve);
                file.write(backup.content()::transferTo);
            }
            // A server that is cut off must not replace good backups with copies of a stale state.
            if (!BackupReader.verify(file.part()).origin().confirmed()) {
                throw new IOException("no quorum confirmed that this server's data is current");
            }
            new AbandonedBackups(directory, new Timeline(store, config.clusterId())).check();
            return file.keep();
        }
    }

    private void requireSpace(Path path, long needed, long reserve) throws IOException {
        long available = free.bytes(path);
        if (available - needed < reserve) {
            throw new IOException(
                    "the disk of %s has %d MiB free; the backup needs %d MiB and must leave %d MiB"
                            .formatted(
                                    path,
                                    available >> 20,
                                    Math.ceilDiv(needed, 1 << 20),
                                    reserve >> 20));
        }
    }
}
