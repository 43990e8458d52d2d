package io.trireme.controllers.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.client.ApiClient;
import io.trireme.client.events.EventRecorder;
import io.trireme.client.testing.FakeApiServer;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.time.Instant;

class TimelinesTest {
    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private Instant wall = START;
    private Instant steady = START;
    private final Timelines<String> timelines =
            new Timelines<>(
                    new LeaderTerm(
                            new ApiClient(new FakeApiServer(() -> wall)),
                            EventRecorder.NONE,
                            () -> wall,
                            () -> steady));

    private void pass(long seconds) {
        wall = wall.plusSeconds(seconds);
        steady = steady.plusSeconds(seconds);
    }

    private long secondsLeft(Instant stored) {
        return timelines.begin("key").remaining(stored, MINUTE).toSeconds();
    }

    @ParameterizedTest
    @ValueSource(longs = {-86_400, -30, 0, 30, 86_400})
    void periodIsNeitherCutNorStretchedByAStep(long step) {
        Instant stored = START.minusSeconds(10);
        assertEquals(50, secondsLeft(stored));

        wall = wall.plusSeconds(step);
        pass(20);

        assertEquals(30, secondsLeft(stored));
    }

    @ParameterizedTest
    @ValueSource(longs = {-86_400, 86_400})
    void timestampWrittenAfterAStepHasItsTrueAge(long step) {
        wall = wall.plusSeconds(step);

        assertEquals(55, secondsLeft(wall.minusSeconds(5)));
    }

    @Test
    void timestampInTheFutureAgesFromWhenItIsSeen() {
        Instant stored = START.plusSeconds(3600);
        assertEquals(60, secondsLeft(stored));

        pass(60);

        assertEquals(0, secondsLeft(stored));
    }
}
