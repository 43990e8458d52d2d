package io.trireme.apiserver.registry.cache;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * How many watchers follow the same objects. The more they are, the longer each lets events gather
 * before it takes the next ones: what a batch costs does not depend on how many are in it, and else
 * a hundred changes a second to a thousand watchers would leave the machine no time for changes.
 * They take them in a few groups, each at once, so that those of a group find the same events and
 * share their bytes.
 */
final class WatchBatcher {
    /** What a batch for one watcher costs the machine: wake-ups, a TLS record, system calls. */
    private static final long BATCH_NANOS = TimeUnit.MICROSECONDS.toNanos(75);

    /** So that all of a crowd hear of a change within a tenth of a second. */
    private static final long PAUSE_MAX_NANOS = TimeUnit.MILLISECONDS.toNanos(75);

    /** A shorter pause is not worth its timer. */
    private static final long PAUSE_MIN_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    /** More make the bursts smaller, in which others wait for the processor. */
    private static final int GROUPS = 4;

    private final Map<Scope, Crowd> crowds = new ConcurrentHashMap<>();

    /** The watchers of one scope. */
    static final class Crowd {
        private final AtomicInteger watchers = new AtomicInteger();

        /** Null when nobody is left. */
        private Crowd changed(int change) {
            return watchers.addAndGet(change) == 0 ? null : this;
        }

        /**
         * Until when a watcher lets events gather after those that it has just taken.
         *
         * @param now by {@link System#nanoTime}, as the answer
         */
        long pauseEndNanos(long now) {
            long pause = Math.min(watchers.get() * BATCH_NANOS, PAUSE_MAX_NANOS);
            if (pause < PAUSE_MIN_NANOS) {
                return now;
            }
            long step = pause / GROUPS;
            return now + pause - Math.floorMod(now + pause, step);
        }
    }

    Crowd join(Scope scope) {
        return crowds.compute(
                scope, (_, known) -> (known == null ? new Crowd() : known).changed(1));
    }

    void leave(Scope scope) {
        crowds.computeIfPresent(scope, (_, known) -> known.changed(-1));
    }
}
