package io.trireme.deploy.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;

final class RetryTest {
    @Test
    void requestThatOutlastsTheLimitIsRepeatedOnce() {
        var attempts = new AtomicInteger();
        var failure =
                assertThrows(
                        IOException.class,
                        () ->
                                Retry.call(
                                        () -> {
                                            throw new IOException(
                                                    "timeout " + attempts.incrementAndGet());
                                        },
                                        Duration.ZERO));
        assertEquals("timeout 2", failure.getMessage());
    }
}
