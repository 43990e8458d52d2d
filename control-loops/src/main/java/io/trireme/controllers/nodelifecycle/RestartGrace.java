package io.trireme.controllers.nodelifecycle;

import io.trireme.client.lease.RestartNotice;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * The longer grace period that fast failover gives a node whose agent is expected to be away. Pure.
 *
 * @param settledAt a silence that begins before this time still belongs to the last restart
 * @param reportedSince since when the node's peers agree that its machine is unreachable
 */
record RestartGrace(Cause cause, Instant settledAt, Optional<Instant> reportedSince) {
    static final RestartGrace NONE = new RestartGrace(Cause.NONE, Instant.MIN, Optional.empty());

    /** An operation waits five minutes for a new agent, and then starts the old build again. */
    private static final Duration MAINTENANCE = Duration.ofMinutes(7);

    /** On a slow machine, an agent that has just started may miss renewals. */
    private static final Duration SETTLING = Duration.ofSeconds(30);

    enum Cause {
        NONE,
        /** The Lease has a {@link RestartNotice}. */
        NOTICE,
        /** The Node has the maintenance annotation. */
        MAINTENANCE
    }

    RestartGrace observe(Cause current, boolean reported, Instant now) {
        return new RestartGrace(
                current,
                cause == Cause.NONE ? settledAt : now.plus(SETTLING),
                reported ? Optional.of(reportedSince.orElse(now)) : Optional.empty());
    }

    /** Empty if no restart explains a silence since that heartbeat. */
    Optional<Duration> findPeriod(Instant lastHeartbeat) {
        return switch (cause) {
            case MAINTENANCE -> Optional.of(MAINTENANCE);
            case NOTICE -> Optional.of(RestartNotice.DURATION);
            case NONE ->
                    Optional.of(RestartNotice.DURATION)
                            .filter(_ -> lastHeartbeat.isBefore(settledAt));
        };
    }
}
