package io.trireme.store.ratis.transport;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

/**
 * Time limits that are rarely reached. A limit of the JDK wakes a timer's thread whenever it is
 * set, which costs a write as much as a message does. One thread checks these together: once a
 * second, and every {@link #TICK} while one is near. A future can so fail one tick late.
 */
public final class Deadlines {
    private static final Duration TICK = Duration.ofMillis(100);
    private static final long NEAR_NANOS = Duration.ofSeconds(1).toNanos();

    private static final Set<Limit> PENDING = ConcurrentHashMap.newKeySet();

    /** Whether a near limit was set since the last check. */
    private static final AtomicBoolean HURRIED = new AtomicBoolean();

    private static final Thread THREAD =
            Thread.ofPlatform().daemon().name("store-deadlines").start(Deadlines::run);

    /** Not a record, whose hash code is slow in cold code: each write sets a limit. */
    private static final class Limit {
        final CompletableFuture<?> future;
        final long endNanos;

        Limit(CompletableFuture<?> future, long endNanos) {
            this.future = future;
            this.endNanos = endNanos;
        }
    }

    private Deadlines() {}

    /**
     * Fails a future with a {@link TimeoutException} if it is not done in time. Who waits for it is
     * then called by the timer's only thread and must not block.
     *
     * @return the future
     */
    public static <T> CompletableFuture<T> limit(CompletableFuture<T> future, long nanos) {
        if (!future.isDone()) {
            var limit = new Limit(future, System.nanoTime() + Math.min(nanos, Long.MAX_VALUE / 2));
            PENDING.add(limit);
            var _ = future.whenComplete((_, _) -> PENDING.remove(limit));
            if (nanos < NEAR_NANOS && !HURRIED.getAndSet(true)) {
                LockSupport.unpark(THREAD);
            }
        }
        return future;
    }

    private static void run() {
        while (true) {
            boolean hurried = HURRIED.getAndSet(false);
            if (expire() || hurried) {
                try {
                    Thread.sleep(TICK);
                } catch (InterruptedException _) {
                    // A future's callback has interrupted this thread, which all members need.
                }
            } else if (!Thread.interrupted() && !HURRIED.get()) {
                LockSupport.parkNanos(NEAR_NANOS);
            }
        }
    }

    /** Fails the futures that are late, and returns whether any limit was near. */
    private static boolean expire() {
        long now = System.nanoTime();
        boolean near = false;
        for (Limit limit : PENDING) {
            long left = limit.endNanos - now;
            near |= left < NEAR_NANOS;
            if (left <= 0) {
                limit.future.completeExceptionally(new TimeoutException());
            }
        }
        return near;
    }
}
