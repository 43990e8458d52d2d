package io.trireme.store.ratis.transport;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import org.apache.ratis.thirdparty.io.netty.util.HashedWheelTimer;
import org.apache.ratis.thirdparty.io.netty.util.Timeout;
import org.apache.ratis.thirdparty.io.netty.util.Timer;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;

/**
 * Time limits for what hardly ever takes so long. A limit by the JDK, of a future or of a thread
 * that waits, wakes a timer's thread whenever it is set, which costs a write as much as a message
 * does. These are looked through together, and so end a future by up to {@link #TICK_MILLIS} late.
 */
public final class Deadlines {
    private static final long TICK_MILLIS = 100;

    private static final Timer TIMER =
            new HashedWheelTimer(
                    Thread.ofPlatform().daemon().name("store-deadlines").factory(),
                    TICK_MILLIS,
                    MILLISECONDS);

    private Deadlines() {}

    /**
     * Fails a future with a {@link TimeoutException} if it is not done in time. Who waits for it is
     * then called by the timer's only thread and must not block.
     *
     * @return the future
     */
    public static <T> CompletableFuture<T> limit(CompletableFuture<T> future, long nanos) {
        if (!future.isDone()) {
            Timeout timeout =
                    TIMER.newTimeout(
                            _ -> future.completeExceptionally(new TimeoutException()),
                            nanos,
                            NANOSECONDS);
            var _ = future.whenComplete((_, _) -> timeout.cancel());
        }
        return future;
    }
}
