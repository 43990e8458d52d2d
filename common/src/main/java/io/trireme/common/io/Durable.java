package io.trireme.common.io;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileAttribute;

/** File operations that survive a power cut once they have returned. */
public final class Durable {
    private Durable() {}

    /** Syncs a file's content, or the names in a directory. */
    public static void sync(Path path) throws IOException {
        try (var channel = FileChannel.open(path)) {
            channel.force(true);
        }
    }

    /** Atomically replaces a file's content. Only one thread at a time may write a file. */
    public static void write(Path file, byte[] content, FileAttribute<?>... attributes)
            throws IOException {
        Path temporary = file.resolveSibling(file.getFileName() + ".new");
        Files.deleteIfExists(temporary);
        replace(Files.write(Files.createFile(temporary, attributes), content), file);
    }

    public static void write(Path file, String text, FileAttribute<?>... attributes)
            throws IOException {
        write(file, text.getBytes(UTF_8), attributes);
    }

    /** Atomically replaces the target by a file in the same directory, which need not be synced. */
    public static void replace(Path source, Path target) throws IOException {
        sync(source);
        Files.move(source, target, StandardCopyOption.ATOMIC_MOVE);
        sync(target.toAbsolutePath().getParent());
    }

    /**
     * Creates a directory and its missing parents. It also syncs the names of existing ones, which
     * other code or a killed process may have created without a sync.
     */
    public static Path createDirectories(Path directory, FileAttribute<?>... attributes)
            throws IOException {
        Path created = Files.createDirectories(directory, attributes).toRealPath();
        Object device = Files.getAttribute(created, "unix:dev");
        Path parent = created.getParent();
        while (parent != null
                && Files.isWritable(parent)
                && Files.isReadable(parent)
                && Files.getAttribute(parent, "unix:dev").equals(device)) {
            sync(parent);
            parent = parent.getParent();
        }
        return directory;
    }
}
