package io.trireme.store.ratis.metrics;

import com.codahale.metrics.MetricRegistry;

import io.trireme.common.metrics.Buckets;
import io.trireme.store.ratis.files.DiskSpace;

import java.time.Duration;
import java.util.Collections;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * A member's metrics that have a name in etcd, since it was opened; {@code StoreStatus} has the
 * rest. The buckets are etcd's, so that its dashboards and alerts work.
 */
public final class StoreMetrics {
    private static final Duration DISK_BOUND_FIRST = Duration.ofMillis(1);
    private static final int DISK_BOUNDS = 14;
    private static final Duration TRIP_BOUND_FIRST = Duration.ofNanos(100_000);
    private static final int TRIP_BOUNDS = 16;

    /** From 0.1 ms to 13 s, each 19 % above the one before: fine enough for percentiles. */
    private static final int PROPOSAL_BOUNDS = 69;

    private static final int PROPOSAL_STEPS = 4;

    private final MetricRegistry registry;
    private final IntSupplier watches;
    private final Supplier<DiskSpace> disk;
    private final LogProgress logProgress = new LogProgress();
    private final LongAdder leaderChanges = new LongAdder();
    private final LongAdder proposalsPending = new LongAdder();
    private final LongAdder proposalsFailed = new LongAdder();
    private final Buckets logSync = Buckets.ofSeconds(DISK_BOUND_FIRST, DISK_BOUNDS, 1);
    private final Buckets stateWrite = Buckets.ofSeconds(DISK_BOUND_FIRST, DISK_BOUNDS, 1);
    private final Buckets proposals =
            Buckets.ofSeconds(TRIP_BOUND_FIRST, PROPOSAL_BOUNDS, PROPOSAL_STEPS);
    private final SortedMap<String, Buckets> roundTrips = new ConcurrentSkipListMap<>();

    /**
     * @param registry receives the metrics that etcd lacks
     * @param watches the number of open watches
     * @param disk the space on the data directory's disk
     */
    public StoreMetrics(MetricRegistry registry, IntSupplier watches, Supplier<DiskSpace> disk) {
        this.registry = registry;
        this.watches = watches;
        this.disk = disk;
    }

    public MetricRegistry registry() {
        return registry;
    }

    public void leaderChanged() {
        leaderChanges.increment();
    }

    public void proposalBegan() {
        proposalsPending.increment();
    }

    public void proposalEnded() {
        proposalsPending.decrement();
    }

    public void proposalApplied(long nanos) {
        proposals.observeNanos(nanos);
    }

    public void proposalFailed() {
        proposalsFailed.increment();
    }

    public void heartbeatAnswered(String peer, long nanos) {
        roundTrip(peer).observeNanos(nanos);
    }

    private Buckets roundTrip(String peer) {
        return roundTrips.computeIfAbsent(
                peer, _ -> Buckets.ofSeconds(TRIP_BOUND_FIRST, TRIP_BOUNDS, 1));
    }

    /** The number of leader changes that this member has seen. */
    public long leaderChanges() {
        return leaderChanges.sum();
    }

    /** Local proposals that wait for their outcome, in the log or before it. */
    public long proposalsPending() {
        return proposalsPending.sum();
    }

    /** Local proposals that failed for lack of a leader or a quorum, or timed out. */
    public long proposalsFailed() {
        return proposalsFailed.sum();
    }

    /** Open watches, the API server's too. */
    public int watches() {
        return watches.getAsInt();
    }

    /** The current space on the data directory's disk. */
    public DiskSpace disk() {
        return disk.get();
    }

    /** The latency of each proposal of this member that was applied. */
    public Buckets proposals() {
        return proposals;
    }

    public LogProgress logProgress() {
        return logProgress;
    }

    public void logSynced(long nanos) {
        logSync.observeNanos(nanos);
        logProgress.synced(nanos);
    }

    /** Each fsync of the Raft log. */
    public Buckets logSync() {
        return logSync;
    }

    /** Each write of an entry's changes, or of a step of a compaction, into the state. */
    public Buckets stateWrite() {
        return stateWrite;
    }

    /**
     * The time from a heartbeat to its response, by peer id. Only a leader sends heartbeats, and
     * peers that never got one are omitted.
     */
    public SortedMap<String, Buckets> roundTrips() {
        return Collections.unmodifiableSortedMap(roundTrips);
    }
}
