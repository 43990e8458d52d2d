package io.trireme.common.loop;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.FileSystemException;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * A thread that repeats a step until its owner stops it. A failure never ends it silently, which
 * would leave a process that looks healthy and does nothing. What a failure means depends on how
 * the loop was created:
 *
 * <ul>
 *   <li>{@link #restarting}: a bug. It is logged, and the work restarts after a growing pause.
 *   <li>{@link #retrying} and {@link #repeat}: a matter of course. It is logged once and retried.
 *   <li>{@link #critical}: a fault, which ends the loop and is reported to the owner.
 * </ul>
 */
public final class BackgroundLoop implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(BackgroundLoop.class);

    private static final Duration RESTART_MIN = Duration.ofMillis(100);
    private static final Duration RESTART_MAX = Duration.ofSeconds(30);
    private static final Duration RETRY_MAX = Duration.ofMinutes(5);
    private static final Duration CLOSE_LIMIT = Duration.ofSeconds(2);

    /** Work that ran for so long has recovered, and a changed reason is logged again after it. */
    private static final Duration MEMORY = Duration.ofMinutes(1);

    /** The reaction to a failed step. */
    private interface Policy {
        /** Returns the pause before the next step, or {@link Step#LAST}. */
        Duration after(Throwable failure, BackgroundLoop loop);
    }

    private final Thread thread;
    private final Step step;
    private final Policy policy;
    private final Wakeup wakeup;
    private volatile boolean stopped;
    private volatile String problem = "";
    private volatile boolean progressed;

    // Set before the thread starts.
    private Duration firstPause = Duration.ZERO;
    private boolean interruptible = true;

    // Owned by the thread.
    private long beganNanos;
    private long cpuBeforeNanos;
    private long loggedNanos;
    private String logged = "";

    private BackgroundLoop(Thread.Builder threads, Step step, Policy policy, Wakeup wakeup) {
        this.thread = threads.unstarted(this::run);
        this.step = step;
        this.policy = policy;
        this.wakeup = wakeup;
    }

    /** Runs work on a virtual thread until it returns. It must resume after a failure anywhere. */
    public static BackgroundLoop restarting(String name, Work work) {
        var backoff = new Backoff(RESTART_MIN, RESTART_MAX);
        Step once =
                () -> {
                    work.run();
                    return Step.LAST;
                };
        Policy restart =
                (failure, loop) -> {
                    if (isLongAgo(loop.beganNanos)) {
                        backoff.reset();
                    }
                    log.atError()
                            .addKeyValue("thread", name)
                            .setCause(failure)
                            .log("thread failed; restarting");
                    return backoff.next();
                };
        return new BackgroundLoop(Thread.ofVirtual().name(name), once, restart, new Wakeup());
    }

    /**
     * Repeats a step on a platform thread, so it may compute for long or block in native code.
     *
     * @param message is logged for a failure
     * @param retry the least pause after a failure
     * @param reportedElsewhere the failures that are retried after a second, and are no {@link
     *     #problem}
     */
    public static BackgroundLoop retrying(
            String name,
            String message,
            Duration retry,
            Predicate<Throwable> reportedElsewhere,
            Step step) {
        Policy again =
                (failure, loop) -> {
                    if (reportedElsewhere.test(failure)) {
                        log.atDebug().setCause(failure).log(message);
                        return Duration.ofSeconds(1);
                    }
                    loop.note(name, message, failure);
                    // Costly work that keeps failing must not take more than a tenth of a core.
                    long spent = loop.progressed ? 0 : cpuNanos() - loop.cpuBeforeNanos;
                    return Duration.ofNanos(
                            Math.clamp(10 * spent, retry.toNanos(), RETRY_MAX.toNanos()));
                };
        return new BackgroundLoop(platform(name), step, again, new Wakeup());
    }

    /** Repeats a step on the calling thread, until that is interrupted. */
    public static void repeat(Step step, Duration retry, Wakeup wakeup)
            throws InterruptedException {
        Policy again =
                (failure, loop) -> {
                    loop.note(Thread.currentThread().getName(), "task failed, will retry", failure);
                    return retry;
                };
        new BackgroundLoop(Thread.ofVirtual(), step, again, wakeup).loop();
    }

    /**
     * Repeats a step on a platform thread, after a first pause. Stopping it does not interrupt the
     * step, since that would close the files that it has open.
     */
    public static BackgroundLoop critical(
            String name, Duration firstPause, Step step, Consumer<Throwable> onFault) {
        Policy fault =
                (failure, _) -> {
                    onFault.accept(failure);
                    return Step.LAST;
                };
        var loop = new BackgroundLoop(platform(name), step, fault, new Wakeup());
        loop.firstPause = firstPause;
        loop.interruptible = false;
        return loop;
    }

    private static Thread.Builder platform(String name) {
        return Thread.ofPlatform().daemon().name(name);
    }

    /** Starts the thread; call it once. */
    public BackgroundLoop start() {
        thread.start();
        return this;
    }

    private void run() {
        while (!stopped) {
            try {
                loop();
                return;
            } catch (InterruptedException e) {
                // An interrupt that is not the owner's is a failure like any other.
                firstPause = stopped ? Step.LAST : policy.after(e, this);
            }
        }
    }

    private void loop() throws InterruptedException {
        Duration pause = firstPause;
        if (pause.isZero() && !stopped) {
            pause = attempt();
        }
        while (!pause.equals(Step.LAST) && !stopped) {
            wakeup.await(pause);
            pause = stopped ? Step.LAST : attempt();
        }
    }

    private Duration attempt() throws InterruptedException {
        beganNanos = System.nanoTime();
        cpuBeforeNanos = cpuNanos();
        progressed = false;
        try {
            Duration pause = step.run();
            problem = "";
            return pause;
        } catch (InterruptedException e) {
            throw e;
        } catch (Throwable e) { // Undeclared ones too: not all callers are written in Java.
            return policy.after(e, this);
        }
    }

    private void note(String task, String message, Throwable failure) {
        String reason = reason(failure);
        if (!stopped && (problem.isEmpty() || (!reason.equals(logged) && isLongAgo(loggedNanos)))) {
            logged = reason;
            loggedNanos = System.nanoTime();
            log.atWarn()
                    .addKeyValue("task", task)
                    .addKeyValue("reason", reason)
                    .setCause(failure instanceof Error ? failure : null)
                    .log(message);
        }
        problem = reason;
    }

    private static boolean isLongAgo(long nanos) {
        return System.nanoTime() - nanos > MEMORY.toNanos();
    }

    /** The JVM does not count it for a virtual thread. */
    private static long cpuNanos() {
        return Thread.currentThread().isVirtual()
                ? 0
                : ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    }

    /** A failure's text for the status. A file system's message is often only a path. */
    public static String reason(Throwable e) {
        return e instanceof FileSystemException
                        || e.getMessage() == null
                        || !(e instanceof IOException || e instanceof RuntimeException)
                ? e.toString()
                : e.getMessage();
    }

    /** Ends the current or the next pause. */
    public void wake() {
        wakeup.signal();
    }

    /** Why the last step of a retrying loop failed; empty if it did not. */
    public String problem() {
        return problem;
    }

    /** Notes that a long step works. */
    public void succeeded() {
        problem = "";
        progressed = true;
    }

    /** Asks the loop to stop, without waiting. */
    public void stop() {
        stopped = true;
        wakeup.signal();
        if (interruptible) {
            thread.interrupt();
        }
    }

    /** Waits for the thread to exit, without a timeout. */
    public void join() throws InterruptedException {
        thread.join();
    }

    /** Waits for the thread to exit, and returns false if it still runs after the limit. */
    public boolean join(Duration limit) throws InterruptedException {
        return !thread.isAlive() || thread.join(limit);
    }

    /** Stops the loop, and waits briefly for a step that it could interrupt. */
    @Override
    public void close() {
        stop();
        try {
            var _ = !interruptible || join(CLOSE_LIMIT);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** The name. */
    @Override
    public String toString() {
        return thread.getName();
    }
}
