package io.trireme.store.etcd;

import io.trireme.store.LeaseId;
import io.trireme.store.LeaseOutcome;
import io.trireme.store.auth.GuardedWrites;

import java.time.Duration;

/**
 * The lease with which a contender's key goes. It is the client's own, or, if they name none, made
 * for the call and kept alive as long as that waits. etcd does not keep it alive, so there nobody
 * can wait for longer than it lasts.
 *
 * @param made whether it was made for the call
 */
record Session(GuardedWrites writes, LeaseId lease, boolean made) {
    /** As for the sessions of etcd's own clients. */
    static final long TTL_SECONDS = 60;

    private static final Duration RENEWAL_INTERVAL = Duration.ofSeconds(TTL_SECONDS / 3);

    /**
     * @param lease the client's, or {@link LeaseId#NONE}
     */
    static Session open(GuardedWrites writes, LeaseId lease) {
        if (!lease.equals(LeaseId.NONE)) {
            return new Session(writes, lease, false);
        }
        return switch (writes.grantLease(LeaseId.NONE, TTL_SECONDS)) {
            case LeaseOutcome.Granted(var id, _) -> new Session(writes, id, true);
            case LeaseOutcome.Exists _, LeaseOutcome.NotFound _, LeaseOutcome.Ended _ ->
                    throw new IllegalStateException(
                            "a lease with a store-assigned ID was rejected");
        };
    }

    /** How long a wait may last before {@link #renew}. */
    Duration patience() {
        return made ? RENEWAL_INTERVAL : ChangeWait.FOREVER;
    }

    /** Does nothing to a lease that its client renews. If it is over, so is the contender's key. */
    void renew() {
        if (made) {
            writes.renewLease(lease);
        }
    }
}
