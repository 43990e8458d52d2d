package io.trireme.config.wait;

import java.io.IOException;
import java.time.Duration;
import java.util.function.Predicate;

/**
 * A wait with a deadline. The time counts from {@link #upTo}, so several calls can share one limit.
 * Each call makes at least one attempt, and the last pause ends at the deadline.
 */
public final class Wait {
    private final long startNanos;
    private final Duration limit;
    private final Duration period;

    /** A call that may be repeated. */
    public interface Attempt<T, E extends Exception> {
        T run() throws E, InterruptedException;
    }

    private Wait(long startNanos, Duration limit, Duration period) {
        this.startNanos = startNanos;
        this.limit = limit;
        this.period = period;
    }

    public static Wait upTo(Duration limit) {
        return new Wait(System.nanoTime(), limit, Duration.ofMillis(200));
    }

    /** Returns a wait with the same deadline and another pause between attempts. */
    public Wait every(Duration pause) {
        return new Wait(startNanos, limit, pause);
    }

    public Duration limit() {
        return limit;
    }

    public Duration elapsed() {
        return Duration.ofNanos(System.nanoTime() - startNanos);
    }

    /** Sleeps before another attempt, or returns false if the time is up. */
    public boolean pause() throws InterruptedException {
        Duration left = limit.minus(elapsed());
        if (!left.isPositive()) {
            return false;
        }
        Thread.sleep(period.compareTo(left) < 0 ? period : left);
        return true;
    }

    /** Returns the first reading that is done, or the last one if the time is up. */
    public <T, E extends Exception> T poll(Attempt<T, E> reading, Predicate<T> done)
            throws E, InterruptedException {
        T last = reading.run();
        while (!done.test(last) && pause()) {
            last = reading.run();
        }
        return last;
    }

    /** Returns whether the condition came true in time. */
    public <E extends Exception> boolean reaches(Attempt<Boolean, E> condition)
            throws E, InterruptedException {
        return poll(condition, holds -> holds);
    }

    /**
     * @param goal completes "timed out waiting for"
     */
    public void until(String goal, Attempt<Boolean, IOException> condition)
            throws IOException, InterruptedException {
        if (!reaches(condition)) {
            throw new IOException(
                    "timed out after " + limit.toSeconds() + " s waiting for " + goal);
        }
    }

    /** Repeats an attempt while its failure is temporary. The last failure is thrown as it is. */
    public <T, E extends Exception> T retry(Attempt<T, E> attempt, Predicate<Exception> temporary)
            throws E, InterruptedException {
        while (true) {
            try {
                return attempt.run();
            } catch (InterruptedException e) {
                throw e;
            } catch (Exception e) {
                if (!temporary.test(e) || !pause()) {
                    throw e;
                }
            }
        }
    }
}
