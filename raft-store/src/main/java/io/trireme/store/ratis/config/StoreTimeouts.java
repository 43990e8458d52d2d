package io.trireme.store.ratis.config;

import java.time.Duration;

/**
 * The timeouts of one member.
 *
 * @param electionTimeoutMin the silence after which a follower may start an election
 * @param electionTimeoutMax the silence after which it does so at the latest
 * @param attempt one attempt to reach the leader; a write gets {@link #attemptNanos}
 * @param request a whole call; afterwards it fails as unavailable or with an unknown outcome
 * @param close the leadership transfer before stopping
 */
public record StoreTimeouts(
        Duration electionTimeoutMin,
        Duration electionTimeoutMax,
        Duration attempt,
        Duration request,
        Duration close) {
    public static final StoreTimeouts DEFAULT =
            new StoreTimeouts(
                    Duration.ofMillis(1_000),
                    Duration.ofMillis(1_500),
                    Duration.ofSeconds(2),
                    Duration.ofSeconds(10),
                    Duration.ofSeconds(3));

    public StoreTimeouts {
        if (electionTimeoutMin.toMillis() < 100
                || electionTimeoutMax.compareTo(electionTimeoutMin) <= 0
                || !attempt.isPositive()
                || request.compareTo(attempt) < 0
                || !close.isPositive()) {
            throw new IllegalArgumentException("the timeouts are inconsistent: " + attempt);
        }
    }

    /** Three elections may fail; a group without a leader for longer has no quorum. */
    public Duration leaderless() {
        return electionTimeoutMax.multipliedBy(3);
    }

    /**
     * One attempt to commit an entry, with 2 s more for each MiB. Each retry replicates another
     * copy behind the first, so with a fixed timeout a slow entry would time out in every attempt.
     */
    public long attemptNanos(long sizeBytes) {
        return attempt.plusSeconds(sizeBytes / (512 << 10)).toNanos();
    }
}
