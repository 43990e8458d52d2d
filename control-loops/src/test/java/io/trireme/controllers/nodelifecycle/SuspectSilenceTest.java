package io.trireme.controllers.nodelifecycle;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.Instant;

/** The times of a node that its peers cannot reach. Its last heartbeat was at second 0. */
final class SuspectSilenceTest {
    private final HeartbeatFlow flow = new HeartbeatFlow(Duration.ofSeconds(8));

    @Test
    void suspicionDoesNotShortenTheGracePeriod() {
        flow.heard(at(0));
        flow.heard(at(2));

        assertEquals(at(8), flow.suspectSilentAt(at(0), Duration.ofSeconds(2), at(2)));
    }

    @Test
    void newLeaderCountsFromTheHeartbeatThatItSawOnStandby() {
        flow.heard(at(3));

        assertEquals(at(11), flow.silentAt(at(3), at(4)));
        assertEquals(at(8), flow.suspectSilentAt(at(3), Duration.ofSeconds(4), at(4)));
    }

    @Test
    void suspectHasHalfAGracePeriodAfterAnOutage() {
        flow.heard(at(0));
        assertEquals(at(64), flow.suspectSilentAt(at(0), Duration.ofSeconds(60), at(60)));

        flow.heard(at(70));
        assertEquals(at(74), flow.suspectSilentAt(at(0), Duration.ofSeconds(71), at(71)));
    }

    private static Instant at(int second) {
        return Instant.ofEpochSecond(second);
    }
}
