package io.trireme.controllers.nodelifecycle;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.Instant;
import java.util.stream.IntStream;

final class HeartbeatFlowTest {
    private final HeartbeatFlow flow = new HeartbeatFlow(Duration.ofSeconds(8));

    private void heardEverySecond(int from, int to) {
        IntStream.rangeClosed(from, to).mapToObj(Instant::ofEpochSecond).forEach(flow::heard);
    }

    private long silentAt(int lastHeartbeat, int now) {
        return flow.silentAt(Instant.ofEpochSecond(lastHeartbeat), Instant.ofEpochSecond(now))
                .getEpochSecond();
    }

    @Test
    void nodeIsSilentAfterTheGracePeriodWhileOthersAreHeard() {
        heardEverySecond(0, 18);
        assertEquals(18, silentAt(10, 18));
    }

    @Test
    void outageSilencesNoNodeAndItsEndGivesEachAWholeGracePeriod() {
        heardEverySecond(0, 10);
        assertEquals(26, silentAt(10, 18));
        heardEverySecond(30, 32);
        assertEquals(38, silentAt(10, 32));
    }

    @Test
    void newLeaderWaitsForAFirstHeartbeat() {
        assertEquals(28, silentAt(0, 20));
    }
}
