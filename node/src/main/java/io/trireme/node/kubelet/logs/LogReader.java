package io.trireme.node.kubelet.logs;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.Optional;

/**
 * A reader of one container's current log file. It can follow the log as it grows and is rotated.
 *
 * <p>It follows by polling, because inotify instances are scarce (128 per user by default) and pods
 * compete for them.
 */
public final class LogReader implements AutoCloseable {
    private static final int BUFFER_BYTES = 32 * 1024;
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    private static final int POLLS_PER_RUNNING_CHECK = 10;

    /** The file is missing for a moment between a rotation's rename and the runtime's reopen. */
    private static final int OPEN_ATTEMPTS = 5;

    /** The destination of a log. */
    @FunctionalInterface
    public interface Output {
        void write(byte[] bytes) throws IOException;
    }

    /** The condition under which a log is followed. */
    @FunctionalInterface
    public interface Following {
        /** False once the container has exited or nobody reads the output. */
        boolean continues() throws InterruptedException;
    }

    /**
     * @param key identifies the file after it was renamed
     */
    private record OpenFile(FileChannel channel, Object key) {}

    private final Path path;
    private final LogOptions options;
    private final LogDecoder decoder;
    private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
    private OpenFile file;

    private LogReader(Path path, LogOptions options, OpenFile file) {
        this.path = path;
        this.options = options;
        this.decoder = new LogDecoder(options);
        this.file = file;
    }

    public static LogReader open(Path path, LogOptions options)
            throws IOException, InterruptedException {
        for (int attempt = 1; attempt < OPEN_ATTEMPTS; attempt++) {
            try {
                return openNow(path, options);
            } catch (NoSuchFileException _) {
                Thread.sleep(POLL_INTERVAL);
            }
        }
        return openNow(path, options);
    }

    static LogReader openNow(Path path, LogOptions options) throws IOException {
        return new LogReader(path, options, openFile(path));
    }

    private static OpenFile openFile(Path path) throws IOException {
        // If the file is rotated between these calls, it must not be taken for the old one.
        while (true) {
            var key = key(path).orElseThrow(() -> new NoSuchFileException(path.toString()));
            var channel = FileChannel.open(path);
            if (key(path).filter(key::equals).isPresent()) {
                return new OpenFile(channel, key);
            }
            channel.close();
        }
    }

    private static Optional<Object> key(Path path) throws IOException {
        try {
            return Optional.of(Files.readAttributes(path, BasicFileAttributes.class).fileKey());
        } catch (NoSuchFileException _) {
            return Optional.empty();
        }
    }

    /** Writes the log as it is now. Lines that arrive meanwhile would exceed a tail. */
    public void copyTo(Output output) throws IOException {
        var channel = file.channel();
        long size = channel.size();
        if (options.tailLines().isPresent()) {
            channel.position(
                    TailSearch.findStart(
                            channel, size, options.tailLines().getAsLong(), options.streams()));
        }
        copyUpTo(size, output);
    }

    /**
     * Writes the log, and then what is appended to it, until the condition or the limit ends it.
     */
    public void follow(Output output, Following following)
            throws IOException, InterruptedException {
        copyTo(output);
        for (long poll = 0; !decoder.limitReached(); poll++) {
            // Checked before the last read, so that a container's last lines are not lost.
            boolean last = poll % POLLS_PER_RUNNING_CHECK == 0 && !following.continues();
            boolean copied = copyAvailable(output);
            copied |= followRotation(output);
            if (last) {
                return;
            }
            if (!copied) {
                Thread.sleep(POLL_INTERVAL);
            }
        }
    }

    private boolean followRotation(Output output) throws IOException, InterruptedException {
        if (key(path).filter(key -> !key.equals(file.key())).isEmpty()) {
            return false;
        }
        OpenFile next;
        try {
            next = openFile(path);
        } catch (NoSuchFileException _) {
            return false; // Rotated again, or removed: the next poll decides.
        }
        try {
            // The runtime creates the new file before it has written everything to the old one.
            do {
                Thread.sleep(POLL_INTERVAL);
            } while (copyAvailable(output));
        } finally {
            var old = file;
            file = next;
            old.channel().close();
        }
        copyAvailable(output);
        return true;
    }

    /** Stops at the present size, so that a container that logs fast cannot keep it going. */
    private boolean copyAvailable(Output output) throws IOException {
        return copyUpTo(file.channel().size(), output);
    }

    private boolean copyUpTo(long end, Output output) throws IOException {
        var channel = file.channel();
        boolean copied = false;
        while (!decoder.limitReached()
                && channel.position() < end
                && channel.read(
                                buffer.clear()
                                        .limit(
                                                (int)
                                                        Math.min(
                                                                BUFFER_BYTES,
                                                                end - channel.position())))
                        > 0) {
            copied = true;
            byte[] decoded = decoder.decode(buffer.array(), buffer.position());
            if (decoded.length > 0) {
                output.write(decoded);
            }
        }
        return copied;
    }

    @Override
    public void close() throws IOException {
        file.channel().close();
    }
}
