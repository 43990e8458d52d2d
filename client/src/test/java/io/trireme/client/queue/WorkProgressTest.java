package io.trireme.client.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

import java.util.Optional;
import java.util.concurrent.TimeUnit;

final class WorkProgressTest {
    private long seconds;
    private final WorkProgress progress = new WorkProgress(() -> TimeUnit.SECONDS.toNanos(seconds));

    private void failAt(long second) {
        seconds = second;
        progress.started("web");
        progress.failed("web", "access\ndenied");
    }

    @Test
    void oneFailureIsNoStallHoweverLateItsRetry() {
        failAt(0);
        seconds = 1_000;

        assertEquals(Optional.empty(), progress.findStall());
    }

    @Test
    void keyThatKeepsFailingIsAStallUntilItIsResolved() {
        failAt(0);
        progress.finished("unchanged");
        failAt(10);
        assertEquals(
                Optional.of("web has been failing for 10 s: access denied"), progress.findStall());

        progress.finished("web");
        assertEquals(Optional.empty(), progress.findStall());
    }

    @Test
    void failingKeyIsNoStallWhileOtherWorkGetsDone() {
        failAt(0);
        progress.progressed();
        failAt(10);

        assertEquals(Optional.empty(), progress.findStall());
    }

    @Test
    void hangingKeyIsAStallAfterAMinuteWithoutProgress() {
        progress.started("web");
        seconds = 30;
        progress.progressed();
        seconds = 89;
        assertEquals(Optional.empty(), progress.findStall());

        seconds = 90;
        assertEquals(Optional.of("web has not finished for 90 s"), progress.findStall());
    }
}
