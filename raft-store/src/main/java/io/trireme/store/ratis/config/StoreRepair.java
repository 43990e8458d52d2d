package io.trireme.store.ratis.config;

import java.time.Duration;

/**
 * The limits of a member's self-repair.
 *
 * @param interval the minimum time between the starts of two repairs of this member
 * @param quorumWait how long a member with damaged data waits for a healthy quorum
 */
public record StoreRepair(Duration interval, Duration quorumWait) {

    /** Waits long enough for servers that start together to elect a leader. */
    public StoreRepair(Duration interval) {
        this(interval, Duration.ofSeconds(30));
    }

    public StoreRepair {
        if (interval.isNegative() || quorumWait.isNegative()) {
            throw new IllegalArgumentException("the times of a repair cannot be negative");
        }
    }
}
