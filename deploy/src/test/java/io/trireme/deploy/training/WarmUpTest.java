package io.trireme.deploy.training;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.config.wait.Wait;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;

final class WarmUpTest {
    @Test
    void aBurstWaitsForAWholePauseWithLittleLoad() throws InterruptedException {
        var loads = new ArrayDeque<>(List.of(0.0, 1.0, 0.5, -1.0, 0.1));
        assertTrue(
                WarmUp.awaitIdle(
                        Wait.upTo(Duration.ofHours(1)).every(Duration.ZERO), loads::remove));
        assertEquals(List.of(), List.copyOf(loads));
    }

    @Test
    void aMachineThatStaysBusyGetsNoBurst() throws InterruptedException {
        assertFalse(WarmUp.awaitIdle(Wait.upTo(Duration.ofMillis(5)), () -> 1));
    }
}
