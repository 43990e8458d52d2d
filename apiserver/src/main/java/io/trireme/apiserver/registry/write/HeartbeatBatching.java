package io.trireme.apiserver.registry.write;

import io.trireme.apiserver.User;

import java.time.Duration;
import java.time.InstantSource;

/**
 * Lets many nodes' Lease renewals share an entry of the Raft log. They arrive too far apart for the
 * store's group commit, so each would cost a sync on every server. A server that gets many holds
 * them until the next tenth of a second, which is the same moment on all servers if their clocks
 * agree. Any thread may call it.
 */
final class HeartbeatBatching {
    private static final long PERIOD_MILLIS = 100;

    /** Fewer would rarely meet in a period. */
    private static final int PER_SECOND_MIN = 10;

    /** Each holds a seat of flow control while it waits. More than this go on at once. */
    private static final int BATCH_MAX = 32;

    private final InstantSource clock;

    // Guarded by this.
    private long second;
    private int inSecond;
    private int inSecondBefore;
    private long period;
    private int inPeriod;

    HeartbeatBatching(InstantSource clock) {
        this.clock = clock;
    }

    /** Waits for the next batch if this write is a node's heartbeat. */
    void await(WriteContext context) throws InterruptedException {
        if (context.isSystemLease() && context.user().in(User.NODES)) {
            Duration delay = nextDelay();
            if (delay.isPositive()) {
                Thread.sleep(delay);
            }
        }
    }

    /** Counts a heartbeat, and returns how long it waits. */
    synchronized Duration nextDelay() {
        long millis = clock.millis();
        long now = millis / 1000;
        if (now != second) {
            inSecondBefore = now == second + 1 ? inSecond : 0;
            inSecond = 0;
            second = now;
        }
        inSecond++;
        inPeriod = millis / PERIOD_MILLIS == period ? inPeriod + 1 : 1;
        period = millis / PERIOD_MILLIS;
        return inSecondBefore < PER_SECOND_MIN || inPeriod > BATCH_MAX
                ? Duration.ZERO
                : Duration.ofMillis(PERIOD_MILLIS - millis % PERIOD_MILLIS);
    }
}
