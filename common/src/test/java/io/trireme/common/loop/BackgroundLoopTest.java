package io.trireme.common.loop;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

@Timeout(120)
final class BackgroundLoopTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final Duration LONG = Duration.ofMinutes(5);

    private final AtomicInteger runs = new AtomicInteger();

    @Test
    void failedWorkRestartsUntilItReturns() throws InterruptedException {
        Work work =
                () -> {
                    switch (runs.incrementAndGet()) {
                        case 1 -> throw new IllegalStateException("on purpose");
                        case 2 -> undeclared(new IOException("on purpose"));
                        case 3 -> throw new InterruptedException("nobody's");
                        case 4 -> throw new StackOverflowError("on purpose");
                        default -> {}
                    }
                };

        assertTrue(BackgroundLoop.restarting("test", work).start().join(LIMIT));
        assertEquals(5, runs.get());
    }

    @Test
    void stopEndsWorkAndPauses() throws InterruptedException {
        var begun = new CountDownLatch(2);
        Work waits =
                () -> {
                    begun.countDown();
                    new CountDownLatch(1).await();
                };
        Step pauses =
                () -> {
                    begun.countDown();
                    return LONG;
                };
        var working = BackgroundLoop.restarting("working", waits).start();
        var pausing =
                BackgroundLoop.retrying("pausing", "failed", LONG, _ -> false, pauses).start();
        begun.await();

        working.stop();
        pausing.stop();

        assertTrue(working.join(LIMIT));
        assertTrue(pausing.join(LIMIT));
    }

    @Test
    void failureIsAProblemUntilAStepSucceeds() {
        Step step =
                () -> {
                    if (runs.incrementAndGet() == 1) {
                        throw new IOException("disk is full");
                    }
                    return LONG;
                };
        try (var loop = BackgroundLoop.retrying("test", "failed", LONG, _ -> false, step).start()) {
            await().atMost(LIMIT).until(() -> loop.problem().equals("disk is full"));

            loop.wake();

            await().atMost(LIMIT).until(() -> loop.problem().isEmpty());
            assertEquals(2, runs.get());
        }
    }

    @Test
    void failureThatOthersReportIsRetriedSoonAndIsNoProblem() {
        Step step =
                () -> {
                    runs.incrementAndGet();
                    throw new IOException("no quorum");
                };
        try (var loop = BackgroundLoop.retrying("test", "failed", LONG, _ -> true, step).start()) {
            await().atMost(LIMIT).until(() -> runs.get() > 1);

            assertEquals("", loop.problem());
        }
    }

    @Test
    void repeatSurvivesFailuresAndEndsWithAnInterrupt() {
        Step step =
                () -> {
                    if (runs.incrementAndGet() == 3) {
                        Thread.currentThread().interrupt();
                    }
                    throw new IOException("on purpose");
                };

        assertThrows(
                InterruptedException.class,
                () -> BackgroundLoop.repeat(step, Duration.ZERO, new Wakeup()));
        assertEquals(3, runs.get());
    }

    @Test
    void criticalLoopEndsWithItsLastStep() throws InterruptedException {
        var fault = new CompletableFuture<Throwable>();
        Step step = () -> runs.incrementAndGet() < 3 ? Duration.ZERO : Step.LAST;

        var loop = BackgroundLoop.critical("test", Duration.ZERO, step, fault::complete).start();

        assertTrue(loop.join(LIMIT));
        assertEquals(3, runs.get());
        assertFalse(fault.isDone());
    }

    @Test
    void criticalLoopReportsAFailureAndEnds() throws InterruptedException {
        var fault = new CompletableFuture<Throwable>();
        var failure = new IllegalStateException("on purpose");
        Step step =
                () -> {
                    throw failure;
                };

        var loop = BackgroundLoop.critical("test", Duration.ZERO, step, fault::complete).start();

        assertTrue(loop.join(LIMIT));
        assertSame(failure, fault.join());
    }

    @Test
    void criticalStepIsNotInterrupted() throws InterruptedException {
        var begun = new CountDownLatch(1);
        var closed = new CountDownLatch(1);
        var finished = new AtomicBoolean();
        Step step =
                () -> {
                    begun.countDown();
                    closed.await();
                    finished.set(!Thread.interrupted());
                    return LONG;
                };
        var loop = BackgroundLoop.critical("test", Duration.ZERO, step, _ -> {}).start();
        begun.await();

        loop.close();
        closed.countDown();

        assertTrue(loop.join(LIMIT));
        assertTrue(finished.get());
    }

    @Test
    void signalsDuringAStepMergeIntoOne() throws InterruptedException {
        var wakeup = new Wakeup();
        var pause = Duration.ofMillis(50);
        wakeup.signal();
        wakeup.signal();
        wakeup.await(LONG);
        long start = System.nanoTime();

        wakeup.signalAfter(pause);
        wakeup.await(LONG);

        assertTrue(System.nanoTime() - start >= pause.toNanos());
    }

    @Test
    void pausesDoubleUpToTheLongest() {
        var backoff = new Backoff(Duration.ofMillis(100), Duration.ofMillis(300));

        assertEquals(Duration.ofMillis(100), backoff.next());
        assertEquals(Duration.ofMillis(200), backoff.next());
        assertEquals(Duration.ofMillis(300), backoff.next());
        backoff.reset();
        assertEquals(Duration.ofMillis(100), backoff.next());
    }

    @SuppressWarnings("unchecked")
    private static <E extends Throwable> void undeclared(Throwable failure) throws E {
        throw (E) failure;
    }
}
