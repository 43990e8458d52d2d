package io.trireme.store.ratis.files;

import org.apache.ratis.server.storage.RaftStorage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The fsyncs that Ratis 3.3.0 omits when it receives a snapshot. It writes the files to a temporary
 * directory, renames that over the checkpoints, purges the log and acknowledges; after a power loss
 * the member could have neither the log nor the snapshot.
 */
public final class ReceivedSnapshot {
    private ReceivedSnapshot() {}

    /**
     * Syncs a file of several chunks as it arrives, so that little is left for {@link #syncAll}.
     */
    public static void syncFile(RaftStorage storage, String name) throws IOException {
        Path file = Path.of(name).getFileName();
        sync(storage, path -> path.endsWith(file));
    }

    /** Syncs all received files and their directories; must precede the rename. */
    public static void syncAll(RaftStorage storage) throws IOException {
        sync(storage, _ -> true);
    }

    /** Syncs the rename; must precede the acknowledgement. */
    public static void syncRename(RaftStorage storage) throws IOException {
        DataFolder.sync(storage.getStorageDir().getRoot().toPath());
    }

    private static void sync(RaftStorage storage, Predicate<Path> wanted) throws IOException {
        try (Stream<Path> paths = Files.walk(storage.getStorageDir().getTmpDir().toPath())) {
            for (Path path : paths.filter(wanted).toList()) {
                DataFolder.sync(path);
            }
        }
    }
}
