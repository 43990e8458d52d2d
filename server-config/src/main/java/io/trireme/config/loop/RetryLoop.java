package io.trireme.config.loop;

import io.trireme.store.StoreException;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.FileSystemException;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** A thread that repeats a step. A failure is logged once and kept for the status, never fatal. */
public final class RetryLoop implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(RetryLoop.class);

    private static final Duration CLOSE_LIMIT = Duration.ofSeconds(2);
    private static final Duration PAUSE_MAX = Duration.ofMinutes(5);
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

    /** The work that is repeated. */
    public interface Step {
        /** Returns the pause before the next step. */
        Duration run() throws IOException, InterruptedException;
    }

    private final Thread thread;
    private final String failure;
    private final Duration retry;
    private final Step step;
    private final Semaphore wakeups = new Semaphore(0);
    private volatile String problem = "";
    private volatile boolean closed;
    private volatile long busySinceNanos;

    /**
     * @param failure the log message for a failed step
     * @param retry the least pause after a failure
     */
    public RetryLoop(String name, String failure, Duration retry, Step step) {
        // A platform thread, since steps compute for long, or block in native code.
        this.thread = Thread.ofPlatform().daemon().name(name).unstarted(this::run);
        this.failure = failure;
        this.retry = retry;
        this.step = step;
    }

    public void start() {
        thread.start();
    }

    /** Ends the current or the next pause. */
    public void wake() {
        wakeups.release();
    }

    /** Why the last step failed; empty if it did not. */
    public String problem() {
        return problem;
    }

    /** Notes that a long step works. */
    public void succeeded() {
        problem = "";
        busySinceNanos = System.nanoTime();
    }

    private void run() {
        try {
            while (!closed) {
                var _ = wakeups.tryAcquire(attempt().toNanos(), TimeUnit.NANOSECONDS);
            }
        } catch (InterruptedException _) {
            // Closed.
        }
    }

    private Duration attempt() throws InterruptedException {
        long cpuBefore = cpuNanos();
        busySinceNanos = System.nanoTime();
        long began = busySinceNanos;
        try {
            Duration pause = step.run();
            problem = "";
            return pause;
        } catch (StoreException.Unavailable e) {
            // Other parts report a lost quorum.
            log.atDebug().setCause(e).log(failure);
            return Duration.ofSeconds(1);
        } catch (IOException | RuntimeException e) {
            String reason = reason(e);
            if (!closed && problem.isEmpty()) {
                log.atWarn().addKeyValue("reason", reason).log(failure);
            }
            problem = reason;
            // Costly work that keeps failing must not take more than a tenth of a core.
            long spent = began == busySinceNanos ? cpuNanos() - cpuBefore : 0;
            return Duration.ofNanos(Math.clamp(10 * spent, retry.toNanos(), PAUSE_MAX.toNanos()));
        }
    }

    /** A failure's text for the status. A file system's message is often only a path. */
    public static String reason(Exception e) {
        return e instanceof FileSystemException || e.getMessage() == null
                ? e.toString()
                : e.getMessage();
    }

    private static long cpuNanos() {
        return THREADS.getCurrentThreadCpuTime();
    }

    @Override
    public void close() {
        closed = true;
        thread.interrupt();
        try {
            if (thread.isAlive()) {
                var _ = thread.join(CLOSE_LIMIT);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
