package io.trireme.store.memory;

import io.trireme.store.Alarm;
import io.trireme.store.AnswerSpace;
import io.trireme.store.Backup;
import io.trireme.store.ClusterVersion;
import io.trireme.store.CompactionOutcome;
import io.trireme.store.HashOutcome;
import io.trireme.store.KeyRange;
import io.trireme.store.LeadershipOutcome;
import io.trireme.store.Leases;
import io.trireme.store.Members;
import io.trireme.store.RangeOutcome;
import io.trireme.store.RangeRequest;
import io.trireme.store.Revision;
import io.trireme.store.Store;
import io.trireme.store.StoreActivity;
import io.trireme.store.StoreHistory;
import io.trireme.store.StoreSpace;
import io.trireme.store.StoreStatus;
import io.trireme.store.Transaction;
import io.trireme.store.TransactionOutcome;
import io.trireme.store.VersionOutcome;
import io.trireme.store.Watch;
import io.trireme.store.auth.Auth;

import java.util.List;

/** A store that delegates every call to another. A subclass overrides the calls that differ. */
public abstract class ForwardingStore implements Store {
    private final Store store;

    protected ForwardingStore(Store store) {
        this.store = store;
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
    public TransactionOutcome commitOverQuota(Transaction transaction) {
        return store.commitOverQuota(transaction);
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
    public StoreHistory history() {
        return store.history();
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
    public ClusterVersion clusterVersion() {
        return store.clusterVersion();
    }

    @Override
    public VersionOutcome raiseClusterVersion() {
        return store.raiseClusterVersion();
    }

    @Override
    public boolean shouldYield() {
        return store.shouldYield();
    }

    @Override
    public List<StoreActivity> activities() {
        return store.activities();
    }

    @Override
    public StoreStatus status() {
        return store.status();
    }

    @Override
    public void awaitDeletion(Revision floor) {
        store.awaitDeletion(floor);
    }

    @Override
    public void erase(Revision floor) {
        store.erase(floor);
    }

    @Override
    public Auth auth() {
        return store.auth();
    }

    @Override
    public LeadershipOutcome moveLeadership(String member) {
        return store.moveLeadership(member);
    }

    @Override
    public void close() {
        store.close();
    }
}
