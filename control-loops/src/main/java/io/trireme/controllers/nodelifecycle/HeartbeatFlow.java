package io.trireme.controllers.nodelifecycle;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;

/**
 * The evidence that heartbeats reach this controller at all. With a grace period of seconds, a
 * node's silence counts only while other nodes are heard: otherwise the store, or the way to it,
 * may be what has stopped. Any thread may call it.
 */
final class HeartbeatFlow {
    private final Duration gracePeriod;

    /** A longer pause of all heartbeats is an outage. */
    private final Duration pauseMax;

    private Instant lastHeard = Instant.MIN;
    private Instant flowingSince = Instant.MIN;

    HeartbeatFlow(Duration gracePeriod) {
        this.gracePeriod = gracePeriod;
        this.pauseMax = gracePeriod.multipliedBy(3).dividedBy(8);
    }

    /** Records a new heartbeat of any node. */
    synchronized void heard(Instant now) {
        if (isPaused(now)) {
            flowingSince = now;
        }
        if (now.isAfter(lastHeard)) {
            lastHeard = now;
        }
    }

    /** The time at which a node counts as silent. It moves ahead for as long as an outage lasts. */
    synchronized Instant silentAt(Instant lastHeartbeat, Instant now) {
        return (isPaused(now) ? now : Collections.max(List.of(lastHeartbeat, flowingSince)))
                .plus(gracePeriod);
    }

    private boolean isPaused(Instant now) {
        return lastHeard.plus(pauseMax).isBefore(now);
    }
}
