package io.trireme.store.ratis.statemachine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

final class FlushTriggerTest {
    @Test
    void aSmallStateIsFlushedAfterFewEntries() {
        assertEquals(List.of(500, 1_000), firstFlushes(Duration.ofSeconds(1), 1 << 20));
    }

    @Test
    void fastWritesCauseOneFlushInTenSeconds() {
        assertEquals(List.of(10_000, 20_000), firstFlushes(Duration.ofMillis(1), 1 << 20));
    }

    @Test
    void aLargeStateWaitsForMoreEntries() {
        assertEquals(List.of(6_400, 12_800), firstFlushes(Duration.ofSeconds(1), 100 << 20));
    }

    private static List<Integer> firstFlushes(Duration perEntry, long stateBytes) {
        var trigger = new FlushTrigger(0);
        return IntStream.rangeClosed(1, 20_000)
                .filter(entry -> trigger.applied(entry * perEntry.toNanos(), () -> stateBytes))
                .limit(2)
                .boxed()
                .toList();
    }
}
