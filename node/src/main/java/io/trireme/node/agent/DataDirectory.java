package io.trireme.node.agent;

import io.trireme.common.io.Durable;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** The agent's data directory, locked against a second agent. Every write is atomic and durable. */
final class DataDirectory implements AutoCloseable {
    private static final FileAttribute<?> PRIVATE_DIRECTORY = mode("rwx------");
    private static final FileAttribute<?> PRIVATE_FILE = mode("rw-------");

    private final Path state;
    private final FileChannel lock;

    private DataDirectory(Path state, FileChannel lock) {
        this.state = state;
        this.lock = lock;
    }

    /**
     * @throws IOException if another agent uses the directory, or it cannot be created
     */
    static DataDirectory open(Path root) throws IOException {
        Files.createDirectories(root.getParent());
        Path state = root.resolve("agent");
        Durable.createDirectories(state, PRIVATE_DIRECTORY);
        Files.setPosixFilePermissions(state, PosixFilePermissions.fromString("rwx------"));
        var lock =
                FileChannel.open(
                        state.resolve("lock"),
                        Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE),
                        PRIVATE_FILE);
        if (!tryLock(lock)) {
            lock.close();
            throw new IOException("another agent is using the data directory " + root);
        }
        return new DataDirectory(state, lock);
    }

    private static boolean tryLock(FileChannel channel) throws IOException {
        try {
            return channel.tryLock() != null;
        } catch (OverlappingFileLockException _) {
            return false; // The other agent is in this process.
        }
    }

    Path path(String name) {
        return state.resolve(name);
    }

    /**
     * Reads and parses a file; empty if it does not exist.
     *
     * @param parser throws IllegalArgumentException with a message that completes "the file holds"
     * @throws AgentConfigException if the file is damaged
     */
    <T> Optional<T> find(String name, Function<byte[], T> parser) throws IOException {
        return find(path(name), parser);
    }

    /** As above, for a reader without the lock. */
    static <T> Optional<T> find(Path file, Function<byte[], T> parser) throws IOException {
        try {
            return Optional.of(parser.apply(Files.readAllBytes(file)));
        } catch (NoSuchFileException _) {
            return Optional.empty();
        } catch (IllegalArgumentException e) {
            throw new AgentConfigException(
                    file + " holds " + e.getMessage() + "; delete it to get a new one", e);
        }
    }

    void write(String name, byte[] content) throws IOException {
        Durable.write(path(name), content, PRIVATE_FILE);
    }

    private static FileAttribute<?> mode(String permissions) {
        return PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions));
    }

    @Override
    public void close() throws IOException {
        lock.close();
    }
}
