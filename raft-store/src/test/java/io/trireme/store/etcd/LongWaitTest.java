package io.trireme.store.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Context;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.trireme.store.StoreException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;

@Timeout(60)
class LongWaitTest {
    private final LongRunningCalls calls = new LongRunningCalls();
    private final CountDownLatch waits = new CountDownLatch(1);

    /** As a store that never gets done. */
    private void waitForEver() {
        waits.countDown();
        try {
            new CountDownLatch(1).await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StoreException.Unavailable("interrupted", e);
        }
    }

    private void whenItWaits(Runnable action) {
        Thread.startVirtualThread(() -> {
            try {
                waits.await();
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            }
            action.run();
        });
    }

    @Test
    void itLastsUntilItsWorkIsDone() {
        var done = new AtomicBoolean();
        LongWait.run(calls, () -> done.set(true));
        assertTrue(done.get());
        calls.close();
        assertFalse(Thread.interrupted(), "who is done is left alone");
    }

    @Test
    void itEndsWhenItsClientIsGone() {
        Context.CancellableContext call = Context.current().withCancellation();
        whenItWaits(() -> call.cancel(null));
        var failure =
                assertThrows(
                        StatusRuntimeException.class,
                        () -> call.run(() -> LongWait.run(calls, this::waitForEver)));
        assertEquals(Status.Code.CANCELLED, failure.getStatus().getCode());
        assertFalse(Thread.interrupted(), "the thread goes on");
    }

    @Test
    void itEndsWithTheDoor() {
        whenItWaits(calls::close);
        var failure =
                assertThrows(
                        StatusRuntimeException.class, () -> LongWait.run(calls, this::waitForEver));
        assertEquals("etcdserver: server stopped", failure.getStatus().getDescription());
    }

    @Test
    void aFailureOfItsOwnIsToldAsItIs() {
        var stopped = new StoreException.Unavailable("the member stopped");
        assertEquals(
                stopped,
                assertThrows(
                        StoreException.Unavailable.class,
                        () ->
                                LongWait.run(
                                        calls,
                                        () -> {
                                            throw stopped;
                                        })));
    }
}
