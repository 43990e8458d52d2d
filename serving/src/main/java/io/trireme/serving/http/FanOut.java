package io.trireme.serving.http;

import io.netty.util.concurrent.EventExecutor;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The streams of one event loop that have something to send, served in arrival order.
 *
 * <p>The loop serves them in short turns and does its other I/O in between. After an initial burst,
 * turns get a fixed share of the loop's time. Under load a stream waits longer for its turn, and
 * then sends more in one write.
 *
 * <p>A round is the turns until no stream is ready. A short rest follows each round, in proportion
 * to its duration. That duration includes waiting for a core, so on a busy machine the loop sends
 * fewer and larger writes, and leaves CPU time to the requests that cause the events.
 */
final class FanOut {
    private static final Logger LOG = LoggerFactory.getLogger(FanOut.class);

    /** Under sustained load, turns take one part in this many of the loop's time. */
    static final int SHARE_DIVISOR = 3;

    /** The time that turns may take without a pause after a quiet period. */
    static final long BURST_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** Added to a pause, so that the loop wakes once for several turns. */
    private static final long PAUSE_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(3);

    /** Rounds begin this many times the first one's duration apart, within the two limits below. */
    static final int ROUND_SPACING = 8;

    /** The most that one stream adds to that duration, so that few streams never rest for long. */
    static final long STREAM_NANOS_MAX = TimeUnit.MICROSECONDS.toNanos(100);

    /** The longest rest between two rounds, unless the share demands more. */
    static final long REST_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(14);

    /** A turn ends with whichever limit it meets first. */
    private static final int TURN_STREAMS_MAX = 16;

    static final long TURN_NANOS_MAX = TimeUnit.MICROSECONDS.toNanos(500);

    /** A turn that took longer was held up, for example by the garbage collector. */
    private static final long CHARGE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(5);

    /** The estimated cost of a stream that continues on its own thread, outside the turn. */
    static final long THREAD_NANOS = TimeUnit.MICROSECONDS.toNanos(50);

    /** A stream, as its event loop sees it. */
    interface Stream {
        /**
         * Writes what is ready, without flushing.
         *
         * @return false if it woke its thread instead
         */
        boolean write();

        void flush();
    }

    private final EventExecutor loop;
    private final Queue<Stream> ready = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean scheduled = new AtomicBoolean();

    /** When the turns so far are within their share again. The event loop only. */
    private long paidOffNanos;

    /** When the next round may begin. The event loop only. */
    private long nextRoundNanos;

    FanOut(EventExecutor loop) {
        this.loop = loop;
        paidOffNanos = now();
        nextRoundNanos = paidOffNanos;
    }

    /** Queues a stream for one write. Any thread may call it. */
    void add(Stream stream) {
        ready.add(stream);
        if (!scheduled.get() && scheduled.compareAndSet(false, true)) {
            try {
                loop.execute(this::scheduleRound);
            } catch (RejectedExecutionException e) {
                LOG.atDebug()
                        .addKeyValue("reason", e.getMessage())
                        .log("event loop has stopped and closed its streams");
            }
        }
    }

    private void scheduleRound() {
        scheduleTurn(nextRoundNanos - now());
    }

    /** Even without a delay a turn is scheduled, since the loop runs plain tasks before any I/O. */
    private void scheduleTurn(long delayNanosMin) {
        long excess = paidOffNanos - now() - SHARE_DIVISOR * BURST_NANOS;
        long delay = excess > 0 ? excess + PAUSE_NANOS_MIN : 0;
        var _ = loop.schedule(this::turn, Math.max(delay, delayNanosMin), TimeUnit.NANOSECONDS);
    }

    private void turn() {
        long began = now();
        var written = new ArrayList<Stream>(TURN_STREAMS_MAX);
        int threads = 0;
        try {
            while (written.size() + threads < TURN_STREAMS_MAX
                    && now() - began < TURN_NANOS_MAX
                    && !ready.isEmpty()) {
                var stream = ready.remove();
                if (stream.write()) {
                    written.add(stream);
                } else {
                    threads++;
                }
            }
            // Last, so that the streams of one HTTP/2 connection share a system call.
            written.forEach(Stream::flush);
        } finally {
            charge(began, written.size(), threads);
            continueOrEndRound();
        }
    }

    private void charge(long began, int written, int threads) {
        long cost = Math.min(now() - began, CHARGE_NANOS_MAX) + threads * THREAD_NANOS;
        paidOffNanos = began + Math.max(0, paidOffNanos - began) + SHARE_DIVISOR * cost;
        long counted = Math.min(cost, (written + threads) * STREAM_NANOS_MAX);
        long rest = Math.max(0, nextRoundNanos - began) + ROUND_SPACING * counted;
        nextRoundNanos = began + Math.min(rest, REST_NANOS_MAX);
    }

    private void continueOrEndRound() {
        if (!ready.isEmpty()) {
            // Stays scheduled, or a concurrent add would begin a rest in the middle of the round.
            scheduleTurn(0);
            return;
        }
        scheduled.set(false);
        if (!ready.isEmpty() && scheduled.compareAndSet(false, true)) {
            scheduleRound();
        }
    }

    private long now() {
        return loop.ticker().nanoTime();
    }
}
