package io.trireme.chaos.targets;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;

/** Operations on files and whole directories. Copies and writes survive a power cut. */
public final class Directories {
    private Directories() {}

    /** Copies the entries of a directory into another one, which is created if it is missing. */
    public static void copy(Path from, Path to) throws IOException {
        Files.createDirectories(to);
        for (Path entry : list(from)) {
            Path copy =
                    Files.copy(
                            entry,
                            to.resolve(entry.getFileName()),
                            StandardCopyOption.COPY_ATTRIBUTES,
                            LinkOption.NOFOLLOW_LINKS);
            if (Files.isDirectory(copy, LinkOption.NOFOLLOW_LINKS)) {
                copy(entry, copy);
            } else if (!Files.isSymbolicLink(copy)) {
                sync(copy);
            }
        }
        sync(to);
    }

    /** Deletes a file, or a directory with all its entries, if it exists. */
    public static void delete(Path path) throws IOException {
        if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
            for (Path entry : list(path)) {
                delete(entry);
            }
        }
        Files.deleteIfExists(path);
    }

    /** The entries in the order of their names. */
    public static List<Path> list(Path directory) throws IOException {
        try (var entries = Files.list(directory)) {
            return entries.sorted().toList();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    /** Replaces a file atomically with one that only its owner can read. */
    public static void write(Path file, String text) throws IOException {
        Path next = Files.writeString(Files.createTempFile(file.getParent(), ".", ".new"), text);
        sync(next);
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
        sync(file.getParent());
    }

    public static void sync(Path path) throws IOException {
        try (var channel = FileChannel.open(path)) {
            channel.force(true);
        }
    }
}
