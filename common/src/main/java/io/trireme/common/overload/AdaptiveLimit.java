package io.trireme.common.overload;

import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * The number of one flow's requests that may run at once while its clients give up. It is a
 * congestion window as in TCP, in which an abandoned request is a lost packet. Pure; times are
 * monotonic nanoseconds.
 */
final class AdaptiveLimit {
    /** Fewer requests overload no server, and would not share the cost of a log entry. */
    static final int MIN = 16;

    private static final long PATIENCE_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long QUIET_NANOS_MIN = TimeUnit.SECONDS.toNanos(1);
    private static final int PATIENCE_SAMPLES = 16;

    /** A round of fast requests adds a quarter, and a round of slow ones takes as much away. */
    private static final double STEP = 0.25;

    /** A request is fast if it would have succeeded in this many times its duration. */
    private static final int FAST_MARGIN = 3;

    /** A request is slow if it would have failed in this many times its duration. */
    private static final int SLOW_MARGIN = 2;

    /** After so long with clients that give up, the overload is more than one burst. */
    private static final long STORM_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * One of so many waiting requests gets no early rejection, so that patience is still measured.
     */
    private static final int UNREJECTED_EVERY = 16;

    private final long beganNanos;
    private int held;
    private double limit;

    /** The moving average of the time after which clients give up. HTTP does not announce it. */
    private long patienceNanos;

    private long lastAbandonedNanos;

    /** Starts from the state in which the first client gave up. */
    AdaptiveLimit(int running, long ageNanos, long now) {
        this.beganNanos = now;
        this.limit = running;
        this.patienceNanos = Math.max(ageNanos, PATIENCE_NANOS_MIN);
    }

    boolean admits(int running) {
        return running < (int) limit;
    }

    /** Records that the client of a waiting or running request has given up. */
    void abandoned(long ageNanos, long now) {
        patienceNanos +=
                (Math.max(ageNanos, PATIENCE_NANOS_MIN) - patienceNanos) / PATIENCE_SAMPLES;
        lastAbandonedNanos = now;
    }

    /**
     * Records that a request has run in vain. The limit falls to the number that finish in time.
     */
    void decrease() {
        limit = Math.max(MIN, limit - 1);
    }

    /** Records that a request has finished in time while others waited. */
    void succeeded(long ranNanos) {
        if (ranNanos * FAST_MARGIN < patienceNanos) {
            limit += STEP;
        } else if (ranNanos * SLOW_MARGIN > patienceNanos) {
            limit = Math.max(MIN, limit - STEP);
        } else {
            limit += 1 / limit;
        }
    }

    /**
     * How long the next request may wait, if it should be rejected just before its client gives up.
     * Only a response can tell a client to stay away.
     */
    OptionalLong nextRejectionNanos() {
        return lastAbandonedNanos - beganNanos >= STORM_NANOS && ++held % UNREJECTED_EVERY != 0
                ? OptionalLong.of(patienceNanos / 5 * 4)
                : OptionalLong.empty();
    }

    /** Whether a client that still waits has a much longer deadline than the others. */
    boolean isPatient(long ageNanos) {
        return ageNanos > 2 * patienceNanos;
    }

    /** Whether clients have stopped giving up. */
    boolean isExpired(long now) {
        return now - lastAbandonedNanos > Math.max(QUIET_NANOS_MIN, 2 * patienceNanos);
    }
}
