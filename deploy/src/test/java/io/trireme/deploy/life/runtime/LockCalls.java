package io.trireme.deploy.life.runtime;

import java.util.Date;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionService;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * The replacements for the blocking calls of {@code java.util.concurrent}. Each waits in virtual
 * time until the real call would not block.
 */
public final class LockCalls {
    private static final String PACKAGE = "java.util.concurrent.";
    private static final String LOCK = PACKAGE + "locks.ReentrantLock";
    private static final String SEMAPHORE = PACKAGE + "Semaphore";
    private static final String LATCH = PACKAGE + "CountDownLatch";
    private static final String FUTURE = PACKAGE + "Future";
    private static final String COMPLETABLE = PACKAGE + "CompletableFuture";

    private LockCalls() {}

    static boolean waitFor(long limit, TimeUnit unit, BooleanSupplier condition)
            throws InterruptedException {
        return Scheduler.current().await(Scheduler.current().late(unit.toNanos(limit)), condition);
    }

    @Replaces({LOCK, LOCK + "#lockInterruptibly"})
    public static void lock(ReentrantLock lock) {
        while (!lock.tryLock()) {
            Scheduler.current().park(Scheduler.FOREVER, () -> !lock.isLocked());
        }
    }

    @Replaces(LOCK)
    public static boolean tryLock(ReentrantLock lock, long limit, TimeUnit unit)
            throws InterruptedException {
        return lock.tryLock() || (waitFor(limit, unit, () -> !lock.isLocked()) && lock.tryLock());
    }

    @Replaces(LOCK)
    public static Condition newCondition(ReentrantLock lock) {
        return new SimulatedCondition(lock);
    }

    @Replaces(SEMAPHORE)
    public static boolean tryAcquire(Semaphore permits, long limit, TimeUnit unit)
            throws InterruptedException {
        return waitFor(limit, unit, () -> permits.availablePermits() > 0) && permits.tryAcquire();
    }

    @Replaces(SEMAPHORE)
    public static void acquire(Semaphore permits) throws InterruptedException {
        tryAcquire(permits, Long.MAX_VALUE, TimeUnit.DAYS);
    }

    @Replaces(LATCH)
    public static boolean await(CountDownLatch latch, long limit, TimeUnit unit)
            throws InterruptedException {
        return waitFor(limit, unit, () -> latch.getCount() == 0);
    }

    @Replaces(LATCH)
    public static void await(CountDownLatch latch) throws InterruptedException {
        await(latch, Long.MAX_VALUE, TimeUnit.DAYS);
    }

    @Replaces({FUTURE, FUTURE + "Task", COMPLETABLE})
    public static <T> T get(Future<T> result) throws InterruptedException, ExecutionException {
        Scheduler.current().await(Scheduler.FOREVER, result::isDone);
        return result.get();
    }

    @Replaces({FUTURE, FUTURE + "Task", COMPLETABLE})
    public static <T> T get(Future<T> result, long limit, TimeUnit unit)
            throws InterruptedException, ExecutionException, TimeoutException {
        waitFor(limit, unit, result::isDone);
        return result.get(0, unit);
    }

    @Replaces(COMPLETABLE)
    public static <T> T join(CompletableFuture<T> result) {
        if (!result.isDone()) {
            Scheduler.current().park(Scheduler.FOREVER, result::isDone);
        }
        return result.join();
    }

    /** A signal wakes all waiters, which the contract allows. */
    private static final class SimulatedCondition implements Condition {
        private final ReentrantLock lock;
        private long signals;

        SimulatedCondition(ReentrantLock lock) {
            this.lock = lock;
        }

        @Override
        public long awaitNanos(long limit) throws InterruptedException {
            long start = Scheduler.current().nanos();
            long seen = signals;
            int holds = lock.getHoldCount();
            IntStream.range(0, holds).forEach(_ -> lock.unlock());
            try {
                waitFor(limit, TimeUnit.NANOSECONDS, () -> signals > seen);
            } finally {
                IntStream.range(0, holds).forEach(_ -> lock(lock));
            }
            return limit - (Scheduler.current().nanos() - start);
        }

        @Override
        @SuppressWarnings("WaitNotInLoop") // The caller has the loop.
        public boolean await(long limit, TimeUnit unit) throws InterruptedException {
            return awaitNanos(unit.toNanos(limit)) > 0;
        }

        @Override
        @SuppressWarnings("WaitNotInLoop") // The caller has the loop.
        public void await() throws InterruptedException {
            var _ = awaitNanos(Long.MAX_VALUE);
        }

        @Override
        public void awaitUninterruptibly() {
            throw new AssertionError("not simulated");
        }

        @Override
        public boolean awaitUntil(Date deadline) {
            throw new AssertionError("not simulated");
        }

        @Override
        public void signal() {
            signals++;
        }

        @Override
        public void signalAll() {
            signals++;
        }
    }

    @Replaces({PACKAGE + "CompletionService", PACKAGE + "ExecutorCompletionService"})
    public static <T> Future<T> take(CompletionService<T> results) throws InterruptedException {
        var first = new AtomicReference<Future<T>>();
        Scheduler.current()
                .await(
                        Scheduler.FOREVER,
                        () ->
                                first.updateAndGet(found -> found == null ? results.poll() : found)
                                        != null);
        return first.get();
    }
}
