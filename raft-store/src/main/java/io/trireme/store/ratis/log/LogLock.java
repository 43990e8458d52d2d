package io.trireme.store.ratis.log;

import io.trireme.store.ratis.files.Closing;
import io.trireme.store.ratis.files.DataFolder;
import io.trireme.store.ratis.files.DataFolderException;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** The lock that a running member holds on its log, for who looks at a folder at rest. */
public final class LogLock implements AutoCloseable {
    private final Path file;
    private final FileChannel channel;

    /** Whether a clean stop had left no file. */
    private final boolean made;

    private LogLock(Path file) throws IOException {
        this.file = file;
        this.made = Files.notExists(file);
        this.channel = FileChannel.open(file, StandardOpenOption.WRITE, StandardOpenOption.CREATE);
    }

    /**
     * @param group Ratis' folder of the group
     * @throws DataFolderException if a member runs on it
     */
    public static LogLock take(DataFolder folder, Path group) throws IOException {
        var lock = new LogLock(group.resolve("in_use.lock"));
        try {
            if (lock.tryLock()) {
                return lock;
            }
            throw new DataFolderException(
                    "data directory " + folder + " is in use: a server runs on it; stop it first");
        } catch (IOException | RuntimeException e) {
            Closing.after(e, lock.channel);
            throw e;
        }
    }

    private boolean tryLock() throws IOException {
        try {
            return channel.tryLock() != null;
        } catch (OverlappingFileLockException _) {
            // The member runs in this process.
            return false;
        }
    }

    @Override
    public void close() throws IOException {
        channel.close();
        if (made) {
            Files.deleteIfExists(file);
        }
    }
}
