package io.trireme.benchmarks.load;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/**
 * A load of clients that send their next call when the last is answered. What is answered in the
 * first part of the time is not counted.
 */
public final class ClosedLoop {
    private static final long DRAIN_SECONDS_MAX = 60;

    private final Call call;
    private final long countFromNanos;
    private final long endNanos;
    private final CountDownLatch ended;
    private final LongAdder counted = new LongAdder();
    private final LongAdder errors = new LongAdder();

    /** Sends a client's next call, without blocking. */
    @FunctionalInterface
    public interface Call {
        /**
         * @param client from 0
         * @param answer to be run when the call has ended
         */
        void send(int client, Ended answer);
    }

    /** How a call ended. */
    @FunctionalInterface
    public interface Ended {
        void ended(boolean failed);
    }

    /**
     * @param errors calls that failed; they are not in the rate
     */
    public record Result(double perSecond, long errors) {}

    private ClosedLoop(int clients, Duration lead, Duration length, Call call) {
        this.call = call;
        this.countFromNanos = System.nanoTime() + lead.toNanos();
        this.endNanos = countFromNanos + length.toNanos();
        this.ended = new CountDownLatch(clients);
    }

    /**
     * Runs a load and waits until its last call has ended.
     *
     * @param lead how long it runs before it counts
     * @param length how long it counts
     * @throws IllegalStateException if no call succeeded in that time
     */
    public static Result run(int clients, Duration lead, Duration length, Call call)
            throws InterruptedException {
        var loop = new ClosedLoop(clients, lead, length, call);
        for (int client = 0; client < clients; client++) {
            loop.next(client);
        }
        long limit = lead.plus(length).toSeconds() + DRAIN_SECONDS_MAX;
        if (!loop.ended.await(limit, TimeUnit.SECONDS)) {
            throw new IllegalStateException(
                    loop.ended.getCount() + " calls have not ended after " + limit + " s");
        }
        if (loop.counted.sum() == 0) {
            throw new IllegalStateException("no call succeeded, and " + loop.errors + " failed");
        }
        return new Result(loop.counted.sum() * 1e9 / length.toNanos(), loop.errors.sum());
    }

    private void next(int client) {
        if (System.nanoTime() - endNanos >= 0) {
            ended.countDown();
            return;
        }
        call.send(client, failed -> ended(client, failed));
    }

    private void ended(int client, boolean failed) {
        long now = System.nanoTime();
        if (failed) {
            errors.increment();
        } else if (now - countFromNanos >= 0 && now - endNanos < 0) {
            counted.increment();
        }
        next(client);
    }
}
