package io.trireme.store.etcd;

import io.trireme.store.Alarm;
import io.trireme.store.CompactionOutcome;
import io.trireme.store.LeadershipOutcome;
import io.trireme.store.LeaseId;
import io.trireme.store.LeaseOutcome;
import io.trireme.store.Revision;
import io.trireme.store.Store;
import io.trireme.store.StoreException;
import io.trireme.store.StoreStatus;
import io.trireme.store.Transaction;
import io.trireme.store.TransactionOutcome;
import io.trireme.store.auth.Auth;
import io.trireme.store.auth.AuthChange;
import io.trireme.store.auth.AuthOutcome;
import io.trireme.store.auth.AuthState;
import io.trireme.store.auth.Caller;
import io.trireme.store.auth.GuardedWrites;
import io.trireme.store.memory.ForwardingStore;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;

/** Another store, with the troubles that one in memory never has, once a test asks for them. */
final class HinderedStore extends ForwardingStore {
    private final AtomicInteger commits = new AtomicInteger();
    private final List<Revision> deletionsAwaited = new CopyOnWriteArrayList<>();
    private volatile CountDownLatch deleted = new CountDownLatch(0);
    private volatile StoreException commitFailure;
    private volatile LeadershipOutcome moveOutcome;
    private volatile StoreStatus laggingStatus;
    private volatile boolean unavailable;

    HinderedStore(Store store) {
        super(store);
    }

    /** Of callers' transactions that write. */
    void failCommits(StoreException failure) {
        commitFailure = failure;
    }

    /** How many of those were tried. */
    int commits() {
        return commits.get();
    }

    /** Compacted rows stay until {@link #finishDeletion}. */
    void holdDeletion() {
        deleted = new CountDownLatch(1);
    }

    void finishDeletion() {
        deleted.countDown();
    }

    List<Revision> deletionsAwaited() {
        return List.copyOf(deletionsAwaited);
    }

    void answerMoves(LeadershipOutcome outcome) {
        moveOutcome = outcome;
    }

    /** The status stays at the present revision, like that of a follower that lags. */
    void lag() {
        laggingStatus = super.status();
    }

    /** Writes are applied, but the member then fails to catch up with them. */
    void failAfterWrites() {
        unavailable = true;
    }

    private void requireAvailable() {
        if (unavailable) {
            throw new StoreException.Unavailable("this member is stopping");
        }
    }

    @Override
    public StoreStatus status() {
        return laggingStatus == null ? super.status() : laggingStatus;
    }

    @Override
    public Revision currentRevision() {
        requireAvailable();
        return super.currentRevision();
    }

    @Override
    public void awaitDeletion(Revision floor) {
        requireAvailable();
        deletionsAwaited.add(floor);
        try {
            deleted.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StoreException.Unavailable("interrupted", e);
        }
    }

    @Override
    public LeadershipOutcome moveLeadership(String member) {
        return moveOutcome == null ? super.moveLeadership(member) : moveOutcome;
    }

    @Override
    public Auth auth() {
        Auth auth = super.auth();
        return new Auth() {
            @Override
            public AuthState state() {
                return auth.state();
            }

            @Override
            public AuthState current() {
                return auth.current();
            }

            @Override
            public GuardedWrites as(Caller caller) {
                return new HinderedWrites(auth.as(caller));
            }
        };
    }

    private final class HinderedWrites implements GuardedWrites {
        private final GuardedWrites writes;

        HinderedWrites(GuardedWrites writes) {
            this.writes = writes;
        }

        @Override
        public TransactionOutcome commit(Transaction transaction) {
            commits.incrementAndGet();
            if (commitFailure != null) {
                throw commitFailure;
            }
            return writes.commit(transaction);
        }

        @Override
        public CompactionOutcome compact(Revision floor) {
            return writes.compact(floor);
        }

        @Override
        public LeaseOutcome grantLease(LeaseId id, long ttlSeconds) {
            return writes.grantLease(id, ttlSeconds);
        }

        @Override
        public LeaseOutcome renewLease(LeaseId id) {
            return writes.renewLease(id);
        }

        @Override
        public LeaseOutcome revokeLease(LeaseId id) {
            return writes.revokeLease(id);
        }

        @Override
        public boolean raise(Alarm alarm) {
            return writes.raise(alarm);
        }

        @Override
        public boolean disarm(Alarm alarm) {
            return writes.disarm(alarm);
        }

        @Override
        public AuthOutcome change(AuthChange change) {
            return writes.change(change);
        }
    }
}
