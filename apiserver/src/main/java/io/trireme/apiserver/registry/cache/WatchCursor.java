package io.trireme.apiserver.registry.cache;

import io.trireme.store.Revision;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * A watcher's place among the events of a cache. Used by one thread at a time. The events that it
 * returns include all that concern its scope, and may include others.
 */
public final class WatchCursor implements AutoCloseable {
    static final int BATCH_MAX = 256;

    private final WatchCache cache;
    private final Waiters.Position position;
    private final Revision after;
    private boolean behind;

    WatchCursor(WatchCache cache, Scope scope, long next, Revision after) {
        this.cache = cache;
        this.position = new Waiters.Position(scope, next);
        this.after = after;
    }

    /**
     * Waits for the next events.
     *
     * @param over whether the watch is to end. Whoever makes it so then calls {@link
     *     WatchCache#wakeWatchers}, which reaches only those that already wait.
     * @return none when the time is over; empty when this watcher was too slow, or the cache began
     *     anew, and events are lost to it
     */
    public Optional<List<CacheEvent>> next(Duration limit, BooleanSupplier over)
            throws InterruptedException {
        var available = new CountDownLatch(1);
        cache.advance(position, 0, available::countDown);
        if (!over.getAsBoolean()) {
            var _ = available.await(limit.toNanos(), TimeUnit.NANOSECONDS);
        }
        var events = cache.peek(position, BATCH_MAX);
        int count = events.map(List::size).orElse(0);
        cache.advance(position, count, () -> {});
        behind = count == BATCH_MAX;
        return events.map(this::later);
    }

    /** Whether the last {@link #next} returned a full batch, so that more is probably there. */
    public boolean isBehind() {
        return behind;
    }

    /**
     * Takes all pending events, possibly none, without waiting.
     *
     * @param acceptable whether the caller can handle these events
     * @param onMore runs once when there is more, unless the cursor is used again before. It must
     *     not block: it runs on the feed's thread, or within this call.
     * @return empty if the events are too many, not acceptable or lost. The cursor has not moved,
     *     and {@link #next} continues.
     */
    public Optional<List<CacheEvent>> poll(
            Predicate<List<CacheEvent>> acceptable, Runnable onMore) {
        var events =
                cache.peek(position, BATCH_MAX)
                        .filter(found -> found.size() < BATCH_MAX && acceptable.test(found));
        events.ifPresent(found -> cache.advance(position, found.size(), onMore));
        return events.map(this::later);
    }

    /** A watch from a revision of the future stays silent until that has passed. */
    private List<CacheEvent> later(List<CacheEvent> events) {
        return events.isEmpty() || events.getFirst().revision().isAfter(after)
                ? events
                : events.stream().filter(event -> event.revision().isAfter(after)).toList();
    }

    /** Says that this watcher takes no more. One that never took anything need not be closed. */
    @Override
    public void close() {
        cache.leave(position);
    }
}
