package io.trireme.store.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

class MaintenanceLoopTest {
    @Test
    void theThreadEndsAfterARoundThatReturnsNoPause() throws Exception {
        var runs = new AtomicInteger();
        var thread = new CompletableFuture<Thread>();
        MaintenanceLoop.PacedTask round =
                () -> {
                    thread.complete(Thread.currentThread());
                    return runs.incrementAndGet() < 3
                            ? Optional.of(Duration.ZERO)
                            : Optional.empty();
                };
        try (var _ =
                MaintenanceLoop.startPaced(
                        "test", Duration.ZERO, round, thread::completeExceptionally)) {
            assertTrue(thread.get(1, TimeUnit.MINUTES).join(Duration.ofMinutes(1)));
            assertEquals(3, runs.get());
        }
    }
}
