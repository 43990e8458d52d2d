package io.trireme.client.retry;

import static java.util.Objects.requireNonNull;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;

/**
 * A virtual thread that restarts its work after any exception or error. Otherwise a failed thread
 * would leave a process that looks healthy but does nothing. The delay before a restart doubles
 * from 100 ms up to 30 s. The thread exits when its work returns or its owner interrupts it; any
 * other interrupt is treated as a failure.
 */
public final class RestartingThread {
    private static final Logger log = LoggerFactory.getLogger(RestartingThread.class);
    private static final Duration PAUSE_MIN = Duration.ofMillis(100);
    private static final Duration PAUSE_MAX = Duration.ofSeconds(30);

    /** Work that ran for longer than this is considered recovered. */
    private static final Duration RECOVERED = Duration.ofMinutes(1);

    /** The work, which must be able to resume after a failure at any point. */
    @FunctionalInterface
    public interface Work {
        void run() throws InterruptedException;
    }

    private final Work work;
    private final Thread thread;

    /** Whether the owner has interrupted it. */
    private volatile boolean interrupted;

    /** Creates the thread without starting it. */
    public RestartingThread(String name, Work work) {
        this.work = requireNonNull(work, "work");
        this.thread = Thread.ofVirtual().name(name).unstarted(this::run);
    }

    public static RestartingThread start(String name, Work work) {
        var started = new RestartingThread(name, work);
        started.start();
        return started;
    }

    /** Starts the thread; call it once. */
    public void start() {
        thread.start();
    }

    private void run() {
        var backoff = new Backoff(PAUSE_MIN, PAUSE_MAX);
        while (!interrupted && !succeeds(backoff)) {
            try {
                Thread.sleep(backoff.next());
            } catch (InterruptedException _) {
                // The owner's ends the loop; one that the work left behind only cuts the pause
                // short.
            }
        }
    }

    private boolean succeeds(Backoff backoff) {
        long startedAt = System.nanoTime();
        try {
            work.run();
            return true;
        } catch (Throwable e) { // Others than declared too: not all callers are written in Java.
            if (interrupted && e instanceof InterruptedException) {
                return true;
            }
            if (System.nanoTime() - startedAt > RECOVERED.toNanos()) {
                backoff.reset();
            }
            log.atError()
                    .addKeyValue("thread", thread.getName())
                    .setCause(e)
                    .log("thread failed; restarting");
            return false;
        }
    }

    /** Asks the work to stop, without waiting. */
    public void interrupt() {
        interrupted = true;
        thread.interrupt();
    }

    /** Waits for the thread to exit, without a timeout. */
    public void join() throws InterruptedException {
        thread.join();
    }

    /**
     * Waits for the thread to exit.
     *
     * @return false if it is still running after the limit
     */
    public boolean join(Duration limit) throws InterruptedException {
        return !thread.isAlive() || thread.join(limit);
    }

    /** The name. */
    @Override
    public String toString() {
        return thread.getName();
    }
}
