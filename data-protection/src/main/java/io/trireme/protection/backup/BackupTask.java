package io.trireme.protection.backup;

import io.trireme.config.ServerConfig;
import io.trireme.config.pki.PrivateFolder;
import io.trireme.protection.timeline.Timeline;
import io.trireme.store.Store;
import io.trireme.store.backup.BackupReader;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;

/** Takes one scheduled backup: writes it, verifies it, and gives it its name. */
final class BackupTask {
    private final ServerConfig config;
    private final Store store;
    private final BackupDirectory directory;
    private final FullCopies copies;

    BackupTask(ServerConfig config, Store store, FullCopies.FreeSpace free) {
        this.config = config;
        this.store = store;
        this.directory = new BackupDirectory(config);
        this.copies = new FullCopies(config, store, free);
    }

    /** Returns the verified file. */
    Path run(Instant now) throws IOException {
        PrivateFolder.make(config.backups().directory());
        directory.deleteUnfinished();
        try (var file = NewFile.begin(directory.file(now))) {
            copies.write(
                    file,
                    (backup, out) -> {
                        copies.requireFree(config.backups().directory(), backup.sizeBytes());
                        backup.content().transferTo(out);
                    });
            // A server that is cut off must not replace good backups with copies of a stale state.
            if (!BackupReader.verify(file.part()).origin().confirmed()) {
                throw new IOException("no quorum confirmed that this server's data is current");
            }
            new AbandonedBackups(directory, new Timeline(store, config.clusterId())).check();
            return file.keep();
        }
    }
}
