package io.trireme.store.etcd;

import io.trireme.store.Alarm;
import io.trireme.store.AnswerSpace;
import io.trireme.store.Backup;
import io.trireme.store.CompactionOutcome;
import io.trireme.store.HashOutcome;
import io.trireme.store.KeyRange;
import io.trireme.store.LeadershipOutcome;
import io.trireme.store.LeaseId;
import io.trireme.store.LeaseOutcome;
import io.trireme.store.Leases;
import io.trireme.store.Members;
import io.trireme.store.RangeOutcome;
import io.trireme.store.RangeRequest;
import io.trireme.store.Revision;
import io.trireme.store.Store;
import io.trireme.store.StoreException;
import io.trireme.store.StoreSpace;
import io.trireme.store.StoreStatus;
import io.trireme.store.Transaction;
import io.trireme.store.TransactionOutcome;
import io.trireme.store.Watch;
import io.trireme.store.auth.Auth;
import io.trireme.store.auth.AuthChange;
import io.trireme.store.auth.AuthOutcome;
import io.trireme.store.auth.AuthState;
import io.trireme.store.auth.Caller;
import io.trireme.store.auth.GuardedWrites;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;

/** Another store, with the troubles that one in memory never has, once a test asks for them. */
final class HinderedStore implements Store {
    private final Store store;
    private final AtomicInteger commits = new AtomicInteger();
    private final List<Revision> deletionsAwaited = new CopyOnWriteArrayList<>();
    private volatile CountDownLatch deleted = new CountDownLatch(0);
    private volatile StoreException commitFailure;
    private volatile LeadershipOutcome moveOutcome;

    HinderedStore(Store store) {
        this.store = store;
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

    @Override
    public void awaitDeletion(Revision floor) {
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
        return moveOutcome == null ? store.moveLeadership(member) : moveOutcome;
    }

    @Override
    public Auth auth() {
        return new Auth() {
            @Override
            public AuthState state() {
                return store.auth().state();
            }

            @Override
            public AuthState current() {
                return store.auth().current();
            }

            @Override
            public GuardedWrites as(Caller caller) {
                return new HinderedWrites(store.auth().as(caller));
            }
        };
    }

    @Override
    public RangeOutcome range(RangeRequest request, AnswerSpace space) {
        return store.range(request, space);
    }

    @Override
    public TransactionOutcome commit(Transaction transaction, AnswerSpace space) {
        return store.commit(transaction, space);
    }

    @Override
    public Revision currentRevision() {
        return store.currentRevision();
    }

    @Override
    public Watch watch(KeyRange range, Revision from) {
        return store.watch(range, from);
    }

    @Override
    public CompactionOutcome compact(Revision floor) {
        return store.compact(floor);
    }

    @Override
    public HashOutcome hash(Revision revision) {
        return store.hash(revision);
    }

    @Override
    public Backup backup() {
        return store.backup();
    }

    @Override
    public Leases leases() {
        return store.leases();
    }

    @Override
    public Members members() {
        return store.members();
    }

    @Override
    public List<Alarm> alarms() {
        return store.alarms();
    }

    @Override
    public StoreSpace space() {
        return store.space();
    }

    @Override
    public StoreStatus status() {
        return store.status();
    }

    @Override
    public void close() {
        store.close();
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
