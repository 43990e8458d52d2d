package io.trireme.store;

import io.trireme.store.auth.Auth;

import java.util.List;

/**
 * The replicated key-value store. Every member serves all calls. Calls block and are thread-safe.
 *
 * <p>Every call may throw a {@link StoreException}. Reads at {@link Consistency#SERIALIZABLE}, open
 * watches and {@link #status} work without a quorum.
 */
public interface Store extends AutoCloseable {
    /** Reads a range. */
    default RangeOutcome range(RangeRequest request) {
        return range(request, AnswerSpace.ENDLESS);
    }

    /**
     * Reads a range.
     *
     * @param space the memory budget that the response is charged to as it grows
     */
    RangeOutcome range(RangeRequest request, AnswerSpace space);

    /** Applies a transaction, once. */
    default TransactionOutcome commit(Transaction transaction) {
        return commit(transaction, AnswerSpace.ENDLESS);
    }

    /**
     * Applies a transaction, once.
     *
     * @param space the memory budget that the response of a read-only transaction is charged to
     */
    TransactionOutcome commit(Transaction transaction, AnswerSpace space);

    /**
     * Applies a transaction, once, even if the quota is reached. This is for the small writes that
     * freeing space depends on; the caller must bound what they add.
     *
     * @throws StoreException.NoSpace if an operator raised an alarm, or alarms changed meanwhile
     */
    default TransactionOutcome commitOverQuota(Transaction transaction) {
        return commit(transaction);
    }

    /**
     * Returns the current revision, linearizably: it includes every write acknowledged before the
     * call.
     */
    Revision currentRevision();

    /** Opens a watch of a range; the first event is of revision {@code from} or later. */
    Watch watch(KeyRange range, Revision from);

    /**
     * Compacts the history below a revision. Reads and watches below it then report that it is
     * compacted. The current value of every key is kept.
     */
    CompactionOutcome compact(Revision floor);

    /**
     * Waits, without a time limit, until this member has deleted the history compacted up to {@code
     * floor}. Throws {@link StoreException.Unavailable} on an interrupt or if the member stops.
     */
    void awaitDeletion(Revision floor);

    /**
     * Compacts up to a revision, and removes the compacted values from all of this member's files:
     * state, snapshots and log. It rewrites the whole state and has no time limit. Call it on every
     * member, and again after a failure.
     */
    default void erase(Revision floor) {
        if (compact(floor) instanceof CompactionOutcome.Future(var current)) {
            throw new IllegalArgumentException("revision " + floor + " is after " + current);
        }
        awaitDeletion(floor);
    }

    /**
     * Returns a checksum of all keys at a revision, equal on members with the same state. It is
     * computed locally and reads all keys.
     *
     * @param revision {@link Revision#ZERO} means the current revision
     */
    HashOutcome hash(Revision revision);

    /**
     * Takes a backup of all keys and leases, from which a new cluster can be restored. It includes
     * every write acknowledged before the call. Without a quorum the member returns its local state
     * and marks the backup as unconfirmed. The caller must close it; a member allows only a few at
     * a time.
     */
    Backup backup();

    /**
     * The identity of this member's history.
     *
     * @throws UnsupportedOperationException if this implementation records none
     */
    default StoreHistory history() {
        throw new UnsupportedOperationException("this store does not record its history");
    }

    Leases leases();

    /** The users and roles that the etcd API enforces. Calls on this interface are not checked. */
    Auth auth();

    /** The cluster's membership. */
    Members members();

    /**
     * Returns the active alarms, by member; linearizable. Clients raise and clear them through
     * {@link #auth}.
     */
    List<Alarm> alarms();

    /** Returns this member's space usage; works without a quorum. */
    StoreSpace space();

    /**
     * Transfers leadership to another member and waits for the transfer. Only the leader can do
     * this.
     */
    LeadershipOutcome moveLeadership(String member);

    StoreStatus status();

    /**
     * The cluster version as far as this member has applied the log. Read from memory, also without
     * a quorum. It never decreases, and is at least {@link ClusterVersion#OLDEST}.
     */
    default ClusterVersion clusterVersion() {
        return ClusterVersion.OLDEST;
    }

    /**
     * Raises the cluster version to this build's if every member supports it; only on the leader.
     */
    default VersionOutcome raiseClusterVersion() {
        return new VersionOutcome.Reached(clusterVersion());
    }

    /** Whether this member is unhealthy while others can serve its clients; from memory. */
    default boolean shouldYield() {
        return false;
    }

    /** The long operations that this member has in progress; from memory. */
    default List<StoreActivity> activities() {
        return List.of();
    }

    /**
     * Transfers leadership if this member is the leader, then stops and unlocks the data directory.
     */
    @Override
    void close();
}
