package io.trireme.store.auth;

import io.trireme.store.Alarm;
import io.trireme.store.CompactionOutcome;
import io.trireme.store.LeaseId;
import io.trireme.store.LeaseOutcome;
import io.trireme.store.Revision;
import io.trireme.store.Transaction;
import io.trireme.store.TransactionOutcome;

/**
 * Writes on behalf of a caller. Each is authorized when it is applied, against the users and roles
 * at that point, so an earlier revocation holds on every member. A denied call throws {@link
 * DeniedException}. Otherwise the calls behave like those of {@link io.trireme.store.Store}.
 */
public interface GuardedWrites {
    /** Requires the permissions that {@link Need#of} returns. */
    TransactionOutcome commit(Transaction transaction);

    /** Allowed for any user. */
    CompactionOutcome compact(Revision floor);

    /** Allowed for any user. */
    LeaseOutcome grantLease(LeaseId id, long ttlSeconds);

    /** Allowed for any user. */
    LeaseOutcome renewLease(LeaseId id);

    /** Requires write permission on all keys attached to the lease. */
    LeaseOutcome revokeLease(LeaseId id);

    /**
     * Raises an alarm for a member at a client's request. Root only.
     *
     * @return false if the member already has one
     */
    boolean raise(Alarm alarm);

    /**
     * Clears an alarm. It is raised again if its cause persists. Root only.
     *
     * @return false if it was not raised
     */
    boolean disarm(Alarm alarm);

    /** Root only. */
    AuthOutcome change(AuthChange change);
}
