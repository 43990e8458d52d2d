package io.trireme.node.kubelet.stats;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * The last known usage of directories. A lookup never blocks: it starts a measurement when the
 * value is old, and a later lookup gets the result. One platform thread measures one directory at a
 * time. Any thread may call it.
 */
final class DirectoryUsage implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DirectoryUsage.class);
    private static final long PAUSE_NANOS_MIN = Duration.ofSeconds(5).toNanos();
    private static final long PAUSE_NANOS_MAX = Duration.ofSeconds(45).toNanos();

    /** A directory rests this many times as long as its measurement took. */
    private static final int PAUSE_FACTOR = 100;

    private static final class Entry {
        Optional<FsStats> usage = Optional.empty();
        boolean measuring;
        long dueNanos;
    }

    private final InstantSource clock;
    private final LongSupplier nanoTime;
    private final Map<Path, Entry> entries = new HashMap<>();
    private final ExecutorService walks =
            Executors.newSingleThreadExecutor(
                    Thread.ofPlatform().name("directory-usage").daemon().factory());

    DirectoryUsage(InstantSource clock, LongSupplier nanoTime) {
        this.clock = clock;
        this.nanoTime = nanoTime;
    }

    /** Empty until the directory has been measured. */
    synchronized Optional<FsStats> find(Path directory) {
        boolean known = entries.containsKey(directory);
        Entry entry = entries.computeIfAbsent(directory, _ -> new Entry());
        boolean due = !known || nanoTime.getAsLong() - entry.dueNanos >= 0;
        if (due && !entry.measuring && !walks.isShutdown()) {
            entry.measuring = true;
            walks.execute(() -> measure(directory, entry));
        }
        return entry.usage;
    }

    /** Returns a test of whether the measurements that were started until this call have ended. */
    BooleanSupplier startedWalksEnded() {
        return walks.submit(() -> {})::isDone;
    }

    /** Forgets all other directories. */
    synchronized void retain(Set<Path> directories) {
        entries.entrySet()
                .removeIf(one -> !directories.contains(one.getKey()) && !one.getValue().measuring);
    }

    private void measure(Path directory, Entry entry) {
        long start = nanoTime.getAsLong();
        Optional<FsStats> usage = Optional.empty();
        try {
            usage = DirectoryWalk.measure(directory, clock.instant());
        } catch (IOException | RuntimeException e) {
            LOG.atWarn()
                    .addKeyValue("directory", directory)
                    .setCause(e)
                    .log("cannot measure a directory");
        }
        long end = nanoTime.getAsLong();
        synchronized (this) {
            entry.usage = usage;
            entry.measuring = false;
            entry.dueNanos =
                    end
                            + Math.clamp(
                                    (end - start) * PAUSE_FACTOR, PAUSE_NANOS_MIN, PAUSE_NANOS_MAX);
        }
    }

    @Override
    public synchronized void close() {
        walks.shutdownNow();
    }
}
