package io.trireme.apiserver.registry.write;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

import java.time.Instant;
import java.util.stream.LongStream;

class HeartbeatBatchingTest {
    private long nowMillis;
    private final HeartbeatBatching batching =
            new HeartbeatBatching(() -> Instant.ofEpochMilli(nowMillis));

    private long delayAt(long millis) {
        nowMillis = millis;
        return batching.nextDelay().toMillis();
    }

    /** Returns the longest delay. */
    private long arrive(int perSecond, long fromMillis, int seconds) {
        return LongStream.range(0, (long) perSecond * seconds)
                .map(i -> delayAt(fromMillis + i * 1000 / perSecond))
                .max()
                .orElseThrow();
    }

    @Test
    void heartbeatsOfASmallClusterNeverWait() {
        assertEquals(0, arrive(9, 5_000, 60));
    }

    @Test
    void manyHeartbeatsLeaveTogetherWithinATenthOfASecond() {
        assertEquals(100, arrive(50, 5_000, 2));

        assertEquals(87, delayAt(7_013));
        assertEquals(9, delayAt(7_091));
    }

    @Test
    void burstDoesNotTakeAllSeats() {
        assertEquals(100, arrive(50, 5_000, 2));

        assertEquals(32, LongStream.range(0, 500).filter(_ -> delayAt(7_010) > 0).count());
    }

    @Test
    void pauseOrClockStepEndsTheWaiting() {
        assertEquals(100, arrive(50, 5_000, 2));
        assertEquals(0, delayAt(9_013));

        assertEquals(100, arrive(50, 10_000, 2));
        assertEquals(0, delayAt(3_013));
    }
}
