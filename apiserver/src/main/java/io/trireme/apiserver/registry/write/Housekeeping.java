package io.trireme.apiserver.registry.write;

import io.trireme.api.status.ApiStatusException;
import io.trireme.common.loop.BackgroundLoop;
import io.trireme.common.loop.Work;
import io.trireme.store.StoreException;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The registry's own work, on one thread: it creates the objects that every cluster has, and then
 * runs its tasks in rounds. A task's failure is logged, and harms neither the others nor the next
 * round.
 */
public final class Housekeeping implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Housekeeping.class);
    private static final Duration BOOTSTRAP_PAUSE = Duration.ofMillis(250);

    private final Work bootstrap;
    private final List<Work> tasks;
    private final Duration roundPause;
    private final BackgroundLoop loop;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();

    private volatile boolean closed;
    private volatile boolean asked;

    // Guarded by lock.
    private long begun;
    private long finished;

    private volatile String notReady = "not started";

    /**
     * @param name of the thread
     * @param bootstrap comes first, and again every 250 ms until it succeeded once
     * @param tasks run one after the other in each round
     * @param roundPause before each round, the first too
     */
    public Housekeeping(String name, Work bootstrap, List<Work> tasks, Duration roundPause) {
        this.bootstrap = bootstrap;
        this.tasks = List.copyOf(tasks);
        this.roundPause = roundPause;
        loop =
                BackgroundLoop.retrying(
                        name, "housekeeping failed", roundPause, _ -> false, this::step);
    }

    public void start() {
        loop.start();
    }

    /** Empty once the bootstrap objects are there. */
    public String reasonNotReady() {
        return notReady;
    }

    /** Lets a round begin without a pause before it. */
    public void wake() {
        asked = true;
        loop.wake();
    }

    /**
     * Waits for a round that begins after this call.
     *
     * @return false if it did not end within the limit
     */
    public boolean roundNow(Duration limit) throws InterruptedException {
        lock.lockInterruptibly();
        try {
            long wanted = begun + 1;
            wake();
            long nanos = limit.toNanos();
            while (finished < wanted && !closed && nanos > 0) {
                nanos = changed.awaitNanos(nanos);
            }
            return finished >= wanted;
        } finally {
            lock.unlock();
        }
    }

    private Duration step() throws InterruptedException {
        if (!notReady.isEmpty()) {
            return createObjects();
        }
        change(() -> begun++);
        for (var task : tasks) {
            failureOf(task).ifPresent(cause -> logFailure(Level.WARN, task, cause));
        }
        change(() -> finished++);
        return roundPause;
    }

    private Duration createObjects() throws InterruptedException {
        var failure = failureOf(bootstrap);
        if (failure.isEmpty()) {
            notReady = "";
            return asked ? Duration.ZERO : roundPause;
        }
        String why = "bootstrap objects cannot be created: " + sentence(failure.get());
        if (!why.equals(notReady)) {
            notReady = why;
            // Servers that start together have no leader yet, and race for the same objects.
            logFailure(Level.INFO, bootstrap, failure.get());
        }
        return BOOTSTRAP_PAUSE;
    }

    private void change(Runnable update) {
        lock.lock();
        try {
            update.run();
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /** Runs a task, and returns what it threw. */
    private static Optional<Throwable> failureOf(Work task) throws InterruptedException {
        try {
            task.run();
            return Optional.empty();
        } catch (RuntimeException | Error e) {
            return Optional.of(e);
        }
    }

    private void logFailure(Level expected, Work task, Throwable cause) {
        String name = task.getClass().getSimpleName();
        if (isExpected(cause)) {
            // What close() interrupts fails, too, and needs nobody's attention.
            log.atLevel(closed ? Level.DEBUG : expected)
                    .addKeyValue("task", name)
                    .addKeyValue("reason", cause.getMessage())
                    .log("housekeeping failed; will retry");
        } else {
            log.atError()
                    .addKeyValue("task", name)
                    .setCause(cause)
                    .log("housekeeping failed unexpectedly; will retry");
        }
    }

    /** What a cluster without a quorum, or a race with another server, brings now and then. */
    private static boolean isExpected(Throwable cause) {
        return cause instanceof StoreException || cause instanceof ApiStatusException;
    }

    private static String sentence(Throwable cause) {
        return isExpected(cause) ? cause.getMessage() : cause.toString();
    }

    @Override
    public void close() {
        change(() -> closed = true);
        loop.close();
    }
}
