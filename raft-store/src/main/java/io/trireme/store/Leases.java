package io.trireme.store;

import java.util.List;
import java.util.Optional;

/**
 * Replicated leases. A key attached to a lease is deleted when the lease is revoked or expires. The
 * leader tracks expiry. A lease never expires early, but a leader change may extend it.
 */
public interface Leases {
    /** The longest time to live. */
    long TTL_SECONDS_MAX = 9_000_000_000L;

    /**
     * Grants a lease.
     *
     * @param id its id, or {@link LeaseId#NONE} for one that the store chooses
     */
    LeaseOutcome grant(LeaseId id, long ttlSeconds);

    /**
     * Grants a lease with a new id even if the quota is reached, as {@link Store#commitOverQuota}
     * commits.
     */
    default LeaseOutcome grantOverQuota(long ttlSeconds) {
        return grant(LeaseId.NONE, ttlSeconds);
    }

    /** Renews a lease for its full TTL. */
    LeaseOutcome renew(LeaseId id);

    /** Revokes a lease and deletes its keys, all at one revision. */
    LeaseOutcome revoke(LeaseId id);

    /** Returns a lease's current state; linearizable. */
    Optional<LeaseStatus> find(LeaseId id);

    /** All leases, in the order of their ids; linearizable. */
    List<LeaseId> all();

    /**
     * The state of a lease.
     *
     * @param remainingSeconds this member's estimate of the remaining TTL
     * @param keys the attached keys, in order
     */
    record LeaseStatus(LeaseId id, long ttlSeconds, long remainingSeconds, List<Bytes> keys) {}
}
