package io.trireme.store.ratis.files;

import io.trireme.common.io.Durable;

import org.apache.ratis.server.storage.RaftStorage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The durable installation of a received snapshot. Ratis 3.3 would move the old checkpoints away,
 * rename the new one, purge the log and acknowledge, all without a sync. After a crash the member
 * could have neither the log nor a snapshot.
 */
public final class ReceivedSnapshot {
    private ReceivedSnapshot() {}

    /**
     * Syncs a file as it arrives, so that little is left for {@link #install}.
     *
     * @param name as in the chunk: relative to the storage's root
     */
    public static void syncFile(RaftStorage storage, String transferId, String name)
            throws IOException {
        var directories = storage.getStorageDir();
        Path installed = directories.getRoot().toPath().resolve(name);
        Path relative = directories.getStateMachineDir().toPath().relativize(installed);
        Durable.sync(directory(storage, transferId).resolve(relative));
    }

    /** The checkpoint of the transfer that has just ended. Its first chunk deleted all others. */
    public static Path checkpoint(RaftStorage storage) throws IOException {
        return onlyChild(onlyChild(storage.getStorageDir().getTmpDir().toPath()));
    }

    /** Adds a completely received checkpoint to the member's own, by one durable rename. */
    public static void install(RaftStorage storage, Path checkpoint) throws IOException {
        Path checkpoints = storage.getStorageDir().getStateMachineDir().toPath();
        Path target = checkpoints.resolve(checkpoint.getFileName());
        // A leader may repeat the transfer before the member has loaded the first copy.
        if (Files.exists(target)) {
            DataFolder.deleteTree(checkpoint);
            Durable.sync(checkpoints);
        } else {
            DataFolder.publish(checkpoint, target);
        }
    }

    private static Path onlyChild(Path directory) throws IOException {
        List<Path> children = DataFolder.list(directory);
        if (children.size() != 1) {
            throw new IOException("expected one received snapshot, but found " + children);
        }
        return children.getFirst();
    }

    /** Deletes the files of abandoned transfers, which Ratis keeps until the disk is full. */
    public static void deleteOthers(RaftStorage storage, String transferId) throws IOException {
        Path kept = directory(storage, transferId);
        DataFolder.list(storage.getStorageDir().getTmpDir().toPath()).stream()
                .filter(path -> !path.equals(kept))
                .forEach(DataFolder::deleteTree);
    }

    private static Path directory(RaftStorage storage, String transferId) {
        return storage.getStorageDir().getTmpDir().toPath().resolve("snapshot-" + transferId);
    }
}
