package io.trireme.api.cache;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

final class ExpiringCacheTest {
    private final AtomicLong nanos = new AtomicLong(Long.MAX_VALUE - 1);
    private final ExpiringCache<String, Integer> cache = new ExpiringCache<>(2, nanos::get);

    @Test
    void heavyEntryEvictsAsManyOthersAsItMust() {
        var weighed = new ExpiringCache<String, Integer>(100, (_, value) -> value, nanos::get);
        List.of("a", "b", "c").forEach(key -> weighed.put(key, 30, Duration.ofSeconds(1)));

        weighed.put("d", 70, Duration.ofSeconds(1));

        assertEquals(
                List.of("c", "d"),
                Stream.of("a", "b", "c", "d")
                        .filter(key -> weighed.find(key).isPresent())
                        .toList());
    }

    @Test
    void entryExpiresEvenIfTheClockWraps() {
        cache.put("a", 1, Duration.ofNanos(5));
        nanos.addAndGet(4);
        assertEquals(Optional.of(1), cache.find("a"));
        nanos.addAndGet(1);
        assertEquals(Optional.empty(), cache.find("a"));
    }

    @Test
    void dropsTheLeastRecentlyUsed() {
        cache.put("a", 1, Duration.ofHours(1));
        cache.put("b", 2, Duration.ofHours(1));
        assertEquals(Optional.of(1), cache.find("a"));
        cache.put("c", 3, Duration.ofHours(1));
        assertEquals(Optional.empty(), cache.find("b"));
        assertEquals(Optional.of(1), cache.find("a"));
    }
}
