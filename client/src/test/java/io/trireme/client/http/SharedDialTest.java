package io.trireme.client.http;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;

class SharedDialTest {
    private SharedDial dial = new SharedDial(Duration.ofHours(1));
    private final CountDownLatch response = new CountDownLatch(1);

    @AfterEach
    void respond() {
        response.countDown();
    }

    @Test
    void callWaitsOnlyForTheFirstOneToItsServer() throws Exception {
        var _ = startWaiting(this::slowCall);
        var second = startWaiting(() -> "second");

        assertEquals("elsewhere", dial.send(1, () -> "elsewhere"));
        respond();
        assertEquals("second", second.get());
    }

    @Test
    void callsOnAnOpenConnectionDoNotWait() throws Exception {
        dial.send(0, () -> "first");
        var _ = startWaiting(this::slowCall);

        assertEquals("third", dial.send(0, () -> "third"));
    }

    @Test
    void waitingCallsFailUnsentWithTheFirstAndTheNextDialsAgain() throws Exception {
        var _ =
                startWaiting(() -> {
                    throw new ConnectException(slowCall());
                });
        var second = startWaiting(() -> "second");

        respond();

        assertInstanceOf(
                ConnectException.class,
                assertThrows(ExecutionException.class, second::get).getCause());
        assertEquals("third", dial.send(0, () -> "third"));
    }

    @Test
    void slowResponseHoldsOthersNoLongerThanAConnectionTakes() throws Exception {
        dial = new SharedDial(Duration.ofMillis(1));
        var _ = startWaiting(this::slowCall);

        assertEquals("second", dial.send(0, () -> "second"));
    }

    @Test
    void failureAfterConnectingIsNotShared() throws Exception {
        var _ =
                startWaiting(() -> {
                    throw new IOException(slowCall());
                });
        var second = startWaiting(() -> "second");

        respond();

        assertEquals("second", second.get());
    }

    private String slowCall() throws InterruptedException {
        response.await();
        return "slow";
    }

    private Future<String> startWaiting(SharedDial.Call<String> call) {
        var task = new FutureTask<>(() -> dial.send(0, call));
        var thread = Thread.ofPlatform().start(task);
        await().atMost(Duration.ofMinutes(1)).until(() -> LockSupport.getBlocker(thread) != null);
        return task;
    }
}
