package io.trireme.store.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

final class LogRetentionTest {
    private final TreeMap<Long, Long> segments =
            new TreeMap<>(Map.of(10L, 1L, 20L, 8L, 30L, 8L, 40L, 8L));

    @Test
    void segmentsBeyondTheLimitAreDeletedOldestFirst() {
        assertEquals(Optional.of(20L), LogRetention.plan(segments, 45, 17));
        assertEquals(Optional.empty(), LogRetention.plan(segments, 45, 25));
    }

    @Test
    void aSegmentWithANeededEntryStaysWhateverItsSize() {
        assertEquals(Optional.of(20L), LogRetention.plan(segments, 30, 0));
        assertEquals(Optional.empty(), LogRetention.plan(segments, -1, 0));
    }
}
