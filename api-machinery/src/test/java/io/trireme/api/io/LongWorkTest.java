package io.trireme.api.io;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

class LongWorkTest {
    @Test
    void taskLeavesTheVirtualThread() throws Exception {
        // The threads of an earlier test may still be on their way back to the pool.
        long deadline = System.nanoTime() + Duration.ofMinutes(1).toNanos();
        Thread worker;
        do {
            worker = start(() -> LongWork.call(Thread::currentThread)).get();
        } while (worker.isVirtual() && System.nanoTime() - deadline < 0);

        assertFalse(worker.isVirtual());
    }

    @Test
    void tasksBeyondThePoolDoNotWait() throws Exception {
        var running = new CountDownLatch(LongWork.THREADS_MAX + 1);
        var calls = new ArrayList<FutureTask<Boolean>>();
        for (int i = 0; i <= LongWork.THREADS_MAX; i++) {
            calls.add(
                    start(() ->
                            LongWork.call(() -> {
                                running.countDown();
                                return running.await(1, TimeUnit.MINUTES);
                            })));
        }
        for (var call : calls) {
            assertTrue(call.get());
        }
    }

    @Test
    void failureReachesTheCallerUnwrapped() {
        var failure = new IOException("the client is gone");

        var call =
                start(() ->
                        LongWork.call(() -> {
                            throw failure;
                        }));

        assertSame(failure, assertThrows(ExecutionException.class, call::get).getCause());
    }

    @Test
    void interruptEndsABlockedTask() {
        var call =
                start(() -> {
                    var caller = Thread.currentThread();
                    return LongWork.call(() -> {
                        caller.interrupt();
                        return new CountDownLatch(1).await(1, TimeUnit.MINUTES);
                    });
                });

        assertInstanceOf(
                InterruptedException.class,
                assertThrows(ExecutionException.class, call::get).getCause());
    }

    @Test
    void interruptThatTheTaskIgnoresStaysWithTheCaller() throws Exception {
        var call =
                start(() -> {
                    LongWork.run(Thread.currentThread()::interrupt);
                    return Thread.interrupted();
                });

        assertTrue(call.get());
    }

    private static <T> FutureTask<T> start(Callable<T> caller) {
        var call = new FutureTask<>(caller);
        Thread.ofVirtual().start(call);
        return call;
    }
}
