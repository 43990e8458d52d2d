package io.trireme.deploy.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.trireme.client.ApiUnreachableException;
import io.trireme.config.admin.AdminClient;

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

    @Test
    void requestThatMayHaveEndedAServerIsNotRepeated() {
        var attempts = new AtomicInteger();
        var lost =
                ApiUnreachableException.suspect(
                        AdminClient.emptyPost("/trireme/v1/addons/plan"), "connection reset", null);

        assertThrows(
                IOException.class,
                () ->
                        Retry.call(() -> {
                            attempts.incrementAndGet();
                            throw new IOException(lost.getMessage(), lost);
                        }));

        assertEquals(1, attempts.get());
    }
}
