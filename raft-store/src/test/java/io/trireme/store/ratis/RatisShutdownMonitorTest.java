package io.trireme.store.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import org.junit.jupiter.api.Test;

import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

class RatisShutdownMonitorTest {
    @Test
    void aMemberThatStaysStoppedIsAFaultAndOneThatWasForAMomentIsNot() throws Exception {
        var looks = new AtomicInteger();
        var fault = new CompletableFuture<Throwable>();
        try (var _ =
                RatisShutdownMonitor.watch(
                        "a",
                        () -> looks.incrementAndGet() != RatisShutdownMonitor.ROUNDS,
                        fault::complete,
                        Duration.ofMillis(1))) {
            assertInstanceOf(UncheckedIOException.class, fault.get(30, TimeUnit.SECONDS));
        }
        assertEquals(2 * RatisShutdownMonitor.ROUNDS, looks.get());
    }
}
