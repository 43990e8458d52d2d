package io.trireme.apiserver.registry.cache;

import io.trireme.store.Revision;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** A watcher's place among the events of a cache. Used by one thread. */
public final class WatchCursor implements AutoCloseable {
    private static final int BATCH_MAX = 256;

    private final WatchCache cache;
    private final Scope scope;
    private final Revision after;
    private long next;
    private Optional<WatchBatcher.Crowd> crowd = Optional.empty();
    private long pauseEndNanos = System.nanoTime();

    WatchCursor(WatchCache cache, Scope scope, long next, Revision after) {
        this.cache = cache;
        this.scope = scope;
        this.next = next;
        this.after = after;
    }

    /**
     * Waits for the next events; others than those that concern the scope may be among them.
     *
     * @return none when the time is over; empty when this watcher was too slow, or the cache began
     *     anew, and events are lost to it
     */
    public Optional<List<CacheEvent>> next(Duration limit) throws InterruptedException {
        var batch = cache.eventsFrom(next, scope, BATCH_MAX, limit.minus(pause(limit)));
        if (batch.isEmpty()) {
            return Optional.empty();
        }
        int count = batch.get().events().size();
        next = batch.get().next();
        if (count > 0 && count < BATCH_MAX) {
            pauseEndNanos = crowd.orElseThrow().pauseEndNanos(System.nanoTime());
        }
        return Optional.of(count == 0 ? List.of() : later(batch.get().events()));
    }

    /** A watch from a revision of the future stays silent until that has passed. */
    private List<CacheEvent> later(List<CacheEvent> events) {
        return events.getFirst().revision().isAfter(after)
                ? events
                : events.stream().filter(event -> event.revision().isAfter(after)).toList();
    }

    /** Lets events gather, as one of many watchers does, and says for how long. */
    private Duration pause(Duration limit) throws InterruptedException {
        if (crowd.isEmpty()) {
            crowd = Optional.of(cache.crowds().join(scope));
        }
        long nanos = Math.min(pauseEndNanos - System.nanoTime(), limit.toNanos());
        if (nanos <= 0) {
            return Duration.ZERO;
        }
        TimeUnit.NANOSECONDS.sleep(nanos);
        return Duration.ofNanos(nanos);
    }

    /** Says that this watcher takes no more. One that never took anything need not be closed. */
    @Override
    public void close() {
        if (crowd.isPresent()) {
            crowd = Optional.empty();
            cache.crowds().leave(scope);
        }
    }
}
