package io.trireme.controllers.loop;

import io.trireme.api.cache.LruMaps;
import io.trireme.controllers.workload.ReconcileTime;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;

/**
 * The ages of the timestamps that a controller measures durations from, by key. A timestamp is
 * compared with the wall clock once, when this leader first sees it; one in the future counts as
 * now. From then on it ages by the steady clock. One per controller and term; one worker at a time
 * may use a key.
 */
public final class Timelines<K> {
    /** Timestamps have whole seconds, so the clocks are taken as equal within one. */
    private static final Duration TOLERANCE = Duration.ofSeconds(1);

    /** An evicted key's timestamps are compared with the wall clock again. */
    private static final int KEYS_MAX = 100_000;

    private final LeaderTerm term;

    /** The steady times of the timestamps that the last reconcile of a key used. */
    private final Map<K, Map<Instant, Instant>> known = LruMaps.atMost(KEYS_MAX);

    public Timelines(LeaderTerm term) {
        this.term = term;
    }

    /** The timeline for one reconcile. */
    public ReconcileTime begin(K key) {
        Instant wall = term.clock().instant();
        Instant now = term.steady().instant();
        Duration offset = Duration.between(wall, now);
        Duration shift = offset.abs().compareTo(TOLERANCE) < 0 ? Duration.ZERO : offset;
        Map<Instant, Instant> before = known.getOrDefault(key, Map.of());
        Map<Instant, Instant> used = new HashMap<>();
        return new ReconcileTime(
                wall,
                now,
                stored -> {
                    if (used.isEmpty()) {
                        known.put(key, used);
                    }
                    Instant shifted = stored.plus(shift);
                    return used.computeIfAbsent(
                            stored,
                            _ -> before.getOrDefault(stored, shifted.isAfter(now) ? now : shifted));
                });
    }

    /** Drops what is known of a key that measures nothing any more. */
    public void forget(K key) {
        known.remove(key);
    }
}
