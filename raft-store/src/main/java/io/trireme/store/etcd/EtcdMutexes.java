package io.trireme.store.etcd;

import io.trireme.store.Bytes;
import io.trireme.store.LeaseId;
import io.trireme.store.Store;
import io.trireme.store.TransactionOutcome;
import io.trireme.store.auth.Caller;

import java.util.Optional;

/** The locks and elections of a store, for which a caller needs the rights to their keys. */
record EtcdMutexes(Store store, Access access, LongRunningCalls calls) {
    /**
     * Waits until a session holds a lock or leads; at once if it does already.
     *
     * @param lease the session's, or {@link LeaseId#NONE} for one that is made for this call
     * @param proposal what the session's key is to say; none if that does not matter
     */
    MutexWaiter.Won contend(EtcdMutex contest, LeaseId lease, Optional<Bytes> proposal) {
        Caller caller = access.caller();
        try (ChangeWait wait = openWait()) {
            Session session = Session.open(access.writes(caller), lease);
            return new MutexWaiter(this, caller, contest, session, wait).contend(proposal);
        }
    }

    /** For the call of this thread. */
    ChangeWait openWait() {
        return ChangeWait.open(store, calls);
    }

    /** Changes what a leader says; refused when the leader's key is not there any more. */
    TransactionOutcome proclaim(Caller caller, ContestKey leader, Bytes value) {
        TransactionOutcome outcome = access.commit(caller, leader.proclaim(value));
        if (!outcome.succeeded()) {
            throw MutexErrors.notLeader();
        }
        return outcome;
    }
}
