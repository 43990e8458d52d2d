package io.trireme.client.informer;

import static io.trireme.client.informer.InitialEventsGuard.GROWTH_MIN;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;

final class InitialEventsGuardTest {
    private final InitialEventsGuard guard = new InitialEventsGuard(Duration.ofMillis(1));
    private final AtomicBoolean closed = new AtomicBoolean();

    @Test
    void aCollectionGetsMoreTimeWhileItGrowsFast() {
        guard.received(GROWTH_MIN);
        assertTrue(guard.checkGrowth());
        guard.received(2 * GROWTH_MIN);
        assertTrue(guard.checkGrowth());
        guard.received(3 * GROWTH_MIN - 1);
        assertFalse(guard.checkGrowth());
    }

    @Test
    void aWatchThatStopsGrowingIsClosed() {
        guard.received(GROWTH_MIN);
        guard.run(() -> closed.set(true));

        assertTrue(closed.get() && guard.gaveUp());
    }

    @Test
    void aFinishedWatchStaysOpen() {
        guard.finish();
        guard.run(() -> closed.set(true));

        assertFalse(closed.get() || guard.gaveUp());
    }
}
