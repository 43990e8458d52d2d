package io.trireme.operations.certificates;

import io.trireme.api.text.Sha256;
import io.trireme.config.ConfigException;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;

/** A value that is read from small files, and is read again when they have changed. */
public final class Reloaded<T> {
    private static final Logger log = LoggerFactory.getLogger(Reloaded.class);

    private final List<Path> files;
    private final Reader<T> reader;
    private final ReentrantLock lock = new ReentrantLock();
    private volatile T value;
    private List<String> contents;
    private String rejection = "";

    /** Reads the files, and throws if they cannot be used. */
    public interface Reader<T> {
        T read() throws IOException;
    }

    private Reloaded(List<Path> files, Reader<T> reader) throws IOException {
        this.files = List.copyOf(files);
        this.reader = reader;
        this.contents = contents();
        this.value = reader.read();
    }

    public static <T> Reloaded<T> read(List<Path> files, Reader<T> reader) throws IOException {
        return new Reloaded<>(files, reader);
    }

    /** The last value that could be read. It does not block. */
    public T get() {
        return value;
    }

    /** Reads changed files. If they cannot be used, it logs that once and keeps the value. */
    public T refresh() {
        lock.lock();
        try {
            // Before the value, so that a change in between is found next time.
            List<String> found = contents();
            if (!found.equals(contents)) {
                value = reader.read();
                contents = found;
            }
            rejection = "";
        } catch (IOException | RuntimeException e) {
            String reason = e instanceof ConfigException ? e.getMessage() : e.toString();
            if (!reason.equals(rejection)) {
                rejection = reason;
                log.atWarn()
                        .addKeyValue("files", files)
                        .addKeyValue("reason", reason)
                        .log("changed files rejected; their previous content stays in use");
            }
        } finally {
            lock.unlock();
        }
        return value;
    }

    /** Why the last refresh kept an older value; empty if it did not. */
    String rejection() {
        lock.lock();
        try {
            return rejection;
        } finally {
            lock.unlock();
        }
    }

    private List<String> contents() throws IOException {
        var all = new ArrayList<String>();
        for (Path file : files) {
            all.add(Files.exists(file) ? Sha256.hex(Files.readAllBytes(file)) : "");
        }
        return all;
    }
}
