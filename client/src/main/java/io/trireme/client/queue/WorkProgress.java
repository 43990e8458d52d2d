package io.trireme.client.queue;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * A detector of loops that have work and get none of it done. A loop is stalled if, since its last
 * progress, one key has kept failing for 10 s or has been running for a minute. An idle loop is not
 * stalled. Thread-safe.
 */
public final class WorkProgress {
    private static final Duration FAILING_MAX = Duration.ofSeconds(10);
    private static final Duration RUNNING_MAX = Duration.ofMinutes(1);

    /** Further failing keys are not tracked until one of these is resolved. */
    private static final int FAILURES_MAX = 64;

    /** A longer cause, such as a webhook's response, is cut. */
    private static final int CAUSE_CHARS_MAX = 500;

    private record Failure(long firstNanos, long lastNanos, String cause) {}

    private final LongSupplier nanoTime;
    private final Map<Object, Long> running = new LinkedHashMap<>();
    private final Map<Object, Failure> failures = new LinkedHashMap<>();
    private long progressNanos;

    public WorkProgress(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.progressNanos = nanoTime.getAsLong();
    }

    /** Records the start of an attempt, which {@link #finished} or {@link #failed} must follow. */
    public synchronized void started(Object key) {
        running.put(key, nanoTime.getAsLong());
    }

    /**
     * Records that nothing blocks the key any more. That alone is no progress: it may have needed
     * no work.
     */
    public synchronized void finished(Object key) {
        running.remove(key);
        failures.remove(key);
    }

    /** Records a failed attempt that will be retried. */
    public synchronized void failed(Object key, String cause) {
        running.remove(key);
        long now = nanoTime.getAsLong();
        Failure before = failures.get(key);
        if (before != null || failures.size() < FAILURES_MAX) {
            String text = cause.substring(0, Math.min(cause.length(), CAUSE_CHARS_MAX));
            failures.put(
                    key,
                    new Failure(
                            before == null ? now : before.firstNanos(),
                            now,
                            text.replaceAll("\\p{Cntrl}", " ")));
        }
    }

    /** Records real work, such as a successful write. */
    public synchronized void progressed() {
        progressNanos = nanoTime.getAsLong();
        failures.clear();
    }

    /** Forgets the failures of keys that will not be retried. */
    public synchronized void forget(Predicate<Object> obsolete) {
        failures.keySet().removeIf(obsolete);
    }

    /** Returns the cause if the loop is stalled. */
    public synchronized Optional<String> findStall() {
        long now = nanoTime.getAsLong();
        for (var entry : failures.entrySet()) {
            Failure failure = entry.getValue();
            if (failure.lastNanos() - failure.firstNanos() >= FAILING_MAX.toNanos()) {
                return Optional.of(
                        "%s has been failing for %d s: %s"
                                .formatted(
                                        entry.getKey(),
                                        seconds(now - failure.firstNanos()),
                                        failure.cause()));
            }
        }
        for (var entry : running.entrySet()) {
            long age = now - entry.getValue();
            if (Math.min(age, now - progressNanos) >= RUNNING_MAX.toNanos()) {
                return Optional.of(
                        "%s has not finished for %d s".formatted(entry.getKey(), seconds(age)));
            }
        }
        return Optional.empty();
    }

    private static long seconds(long nanos) {
        return TimeUnit.NANOSECONDS.toSeconds(nanos);
    }
}
