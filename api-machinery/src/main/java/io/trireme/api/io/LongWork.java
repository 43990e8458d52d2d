package io.trireme.api.io;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * A small pool of platform threads for computations of more than a few milliseconds. Virtual
 * threads are not preempted, so such work would delay every request that waits for its carrier.
 * Here the kernel shares the cores. Like the carriers, the pool belongs to the process.
 *
 * <p>A task never waits for a thread: if all are taken, it runs on its caller. It may therefore
 * block, for example on a slow client. It must not need its caller's locks or scoped values.
 */
public final class LongWork {
    static final int THREADS_MAX = Math.max(6, Runtime.getRuntime().availableProcessors());

    private static final Executor THREADS =
            new ThreadPoolExecutor(
                    0,
                    THREADS_MAX,
                    5,
                    TimeUnit.SECONDS,
                    new SynchronousQueue<>(),
                    Thread.ofPlatform().daemon().name("long-work-", 0).factory());

    /** Work with a result. */
    public interface Task<T, E extends Exception> {
        T call() throws E, InterruptedException;
    }

    /** Work without a result. */
    public interface Action<E extends Exception> {
        void run() throws E, InterruptedException;
    }

    private LongWork() {}

    /** Returns or throws only when the task has ended. An interrupt is passed on to the task. */
    public static <T, E extends Exception> T call(Task<T, E> task) throws E, InterruptedException {
        if (!Thread.currentThread().isVirtual()) {
            return task.call();
        }
        var execution = new Execution<>(task);
        try {
            THREADS.execute(execution);
        } catch (RejectedExecutionException _) {
            return task.call();
        }
        return execution.await();
    }

    public static <E extends Exception> void run(Action<E> action) throws E, InterruptedException {
        var _ =
                LongWork.<Void, E>call(() -> {
                    action.run();
                    return null;
                });
    }

    private static final class Execution<T, E extends Exception> implements Runnable {
        private final Task<T, E> task;
        private final CountDownLatch ended = new CountDownLatch(1);
        private T result;
        private Throwable failure;

        // Guarded by this. The flag holds an interrupt while no worker does.
        private Thread worker;
        private boolean interrupted;

        Execution(Task<T, E> task) {
            this.task = task;
        }

        @Override
        public void run() {
            synchronized (this) {
                worker = Thread.currentThread();
                takeInterrupt();
            }
            try {
                result = task.call();
            } catch (Exception | Error e) {
                failure = e;
            }
            synchronized (this) {
                worker = null;
                interrupted = Thread.interrupted();
            }
            ended.countDown();
        }

        @SuppressWarnings(
                "unchecked") // The cast is erased, and the task declares what this method declares.
        T await() throws E, InterruptedException {
            while (ended.getCount() > 0) {
                try {
                    ended.await();
                } catch (InterruptedException _) {
                    interrupt();
                }
            }
            takeInterrupt();
            return switch (failure) {
                case null -> result;
                case Error error -> throw error;
                default -> throw (E) failure;
            };
        }

        private synchronized void interrupt() {
            if (worker == null) {
                interrupted = true;
            } else {
                worker.interrupt();
            }
        }

        private synchronized void takeInterrupt() {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
