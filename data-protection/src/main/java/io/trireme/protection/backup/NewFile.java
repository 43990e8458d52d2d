package io.trireme.protection.backup;

import io.trireme.common.io.Durable;
import io.trireme.config.ConfigException;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * A file that a command makes: there whole and on the disk, or not at all, and for its owner alone.
 * Until {@link #keep} it has another name beside its own.
 */
public final class NewFile implements AutoCloseable {
    private final Path target;
    private final Path part;

    private NewFile(Path target, Path part) {
        this.target = target;
        this.part = part;
    }

    /**
     * Begins a file.
     *
     * @throws ConfigException if there is such a file, or no folder for it
     */
    public static NewFile begin(Path file) throws IOException {
        Path target = file.toAbsolutePath().normalize();
        if (Files.exists(target)) {
            throw new ConfigException(target + " already exists; name a new file");
        }
        if (!Files.isDirectory(target.getParent())) {
            throw new ConfigException("there is no directory " + target.getParent());
        }
        // For its owner alone, as all temporary files are.
        return new NewFile(
                target,
                Files.createTempFile(target.getParent(), target.getFileName() + ".", ".part"));
    }

    /** Writes what a file holds. */
    public interface Content {
        void writeTo(OutputStream out) throws IOException;
    }

    /** Replaces what was written before. */
    public void write(Content content) throws IOException {
        try (var channel =
                FileChannel.open(
                        part, StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING)) {
            var out = new BufferedOutputStream(Channels.newOutputStream(channel));
            content.writeTo(out);
            out.flush();
            channel.force(true);
        }
    }

    /** The name that the file will have. */
    public Path target() {
        return target;
    }

    /** What was written so far. */
    public Path part() {
        return part;
    }

    /** Gives the file its own name, for good. */
    public Path keep() throws IOException {
        Files.move(part, target);
        Durable.sync(target.getParent());
        return target;
    }

    /** Deletes a file that was not kept. */
    @Override
    public void close() throws IOException {
        Files.deleteIfExists(part);
    }
}
