package io.trireme.store.ratis.files;

import org.apache.ratis.server.storage.RaftStorage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * The fsyncs that Ratis 3.3.0 omits when it receives a snapshot. It writes the files to a temporary
 * directory, renames that over the checkpoints, purges the log and acknowledges; after a power loss
 * the member could have neither the log nor the snapshot.
 */
public final class ReceivedSnapshot {
    private ReceivedSnapshot() {}

    /**
     * Syncs a file as it arrives, so that little is left for {@link #syncAll}.
     *
     * @param name as in the chunk: relative to the storage's root
     */
    public static void syncFile(RaftStorage storage, String transferId, String name)
            throws IOException {
        var directories = storage.getStorageDir();
        Path installed = directories.getRoot().toPath().resolve(name);
        Path relative = directories.getStateMachineDir().toPath().relativize(installed);
        DataFolder.sync(directory(storage, transferId).resolve(relative));
    }

    /** Syncs all received files and their directories; must precede the rename. */
    public static void syncAll(RaftStorage storage) throws IOException {
        try (Stream<Path> paths = Files.walk(storage.getStorageDir().getTmpDir().toPath())) {
            for (Path path : paths.toList()) {
                DataFolder.sync(path);
            }
        }
    }

    /** Syncs the rename; must precede the acknowledgement. */
    public static void syncRename(RaftStorage storage) throws IOException {
        DataFolder.sync(storage.getStorageDir().getRoot().toPath());
    }

    /** Deletes the files of abandoned transfers, which Ratis keeps until the disk is full. */
    public static void deleteOthers(RaftStorage storage, String transferId) throws IOException {
        Path kept = directory(storage, transferId);
        try (Stream<Path> all = Files.list(storage.getStorageDir().getTmpDir().toPath())) {
            all.filter(path -> !path.equals(kept)).toList().forEach(DataFolder::deleteTree);
        }
    }

    private static Path directory(RaftStorage storage, String transferId) {
        return storage.getStorageDir().getTmpDir().toPath().resolve("snapshot-" + transferId);
    }
}
