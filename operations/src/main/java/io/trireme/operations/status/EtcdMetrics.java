package io.trireme.operations.status;

import static java.util.Objects.requireNonNull;

import io.trireme.apiserver.metrics.MetricSource;
import io.trireme.apiserver.metrics.PrometheusText;
import io.trireme.common.metrics.Buckets;
import io.trireme.store.Alarm;
import io.trireme.store.StoreSpace;
import io.trireme.store.StoreStatus;
import io.trireme.store.ratis.RatisStore;
import io.trireme.store.ratis.files.DiskSpace;
import io.trireme.store.ratis.metrics.StoreMetrics;

import java.util.List;
import java.util.TreeMap;

/**
 * This server's member of the store under etcd's names, types and buckets, so that etcd's
 * dashboards and alerts fit. Only what is measured has a line.
 */
public final class EtcdMetrics implements MetricSource {
    private static final String ALARMS = "etcd_debugging_server_alarms";
    private static final String ROUND_TRIP = "etcd_network_peer_round_trip_time_seconds";

    private final RatisStore store;

    public EtcdMetrics(RatisStore store) {
        this.store = requireNonNull(store, "store");
    }

    @Override
    public void print(PrometheusText text) {
        StoreStatus status = store.status();
        StoreMetrics metrics = store.metrics();
        raft(text, status, metrics);
        StoreSpace space = store.space();
        space(text, space);
        gauge(
                text,
                "trireme_store_files_bytes",
                "Size of the state in files, compressed, and in memory buffers.",
                status.sizeBytes());
        alarms(text, status.self(), space.alarms());
        DiskSpace disk = metrics.disk();
        gauge(
                text,
                "trireme_store_disk_free_bytes",
                "Free space on the data directory's file system.",
                disk.freeBytes());
        gauge(
                text,
                "trireme_store_disk_size_bytes",
                "Total size of the data directory's file system.",
                disk.sizeBytes());
        gauge(
                text,
                "etcd_debugging_mvcc_watcher_total",
                "Open watches of the store.",
                metrics.watches());
        histogram(
                text,
                "etcd_disk_wal_fsync_duration_seconds",
                "Latency of Raft log fsyncs.",
                metrics.logSync());
        histogram(
                text,
                "etcd_disk_backend_commit_duration_seconds",
                "Latency of writes to the state database.",
                metrics.stateWrite());
        text.head(ROUND_TRIP, "Round-trip time of heartbeats to a follower.", "histogram");
        metrics.roundTrips()
                .forEach((peer, trips) ->
                        text.histogram(ROUND_TRIP, List.of("To"), List.of(peer), trips));
    }

    private static void raft(PrometheusText text, StoreStatus status, StoreMetrics metrics) {
        gauge(
                text,
                "etcd_server_has_leader",
                "Whether this member knows a leader: 1 or 0.",
                status.leader().isPresent() ? 1 : 0);
        gauge(
                text,
                "etcd_server_is_leader",
                "Whether this member is the leader: 1 or 0.",
                status.role() == StoreStatus.Role.LEADER ? 1 : 0);
        counter(
                text,
                "etcd_server_leader_changes_seen_total",
                "Number of leader changes seen by this member.",
                metrics.leaderChanges());
        gauge(
                text,
                "etcd_server_proposals_committed_total",
                "The last log entry that this member knows to be committed.",
                status.appliedIndex() + status.lag());
        gauge(
                text,
                "etcd_server_proposals_applied_total",
                "The last log entry that this member has applied.",
                status.appliedIndex());
        gauge(
                text,
                "etcd_server_proposals_pending",
                "Number of pending proposals on this member.",
                metrics.proposalsPending());
        counter(
                text,
                "etcd_server_proposals_failed_total",
                "Number of failed proposals on this member.",
                metrics.proposalsFailed());
    }

    /**
     * etcd's alerts compare the first with the quota, and the second with the first for what a
     * defragmentation would free. Here the quota is about what is in use, and no space is kept.
     */
    private static void space(PrometheusText text, StoreSpace space) {
        gauge(
                text,
                "etcd_mvcc_db_total_size_in_bytes",
                "Uncompressed size of keys, values and history; the quota applies to it.",
                space.inUseBytes());
        gauge(
                text,
                "etcd_mvcc_db_total_size_in_use_in_bytes",
                "Equal to the total size, because the store needs no defragmentation.",
                space.inUseBytes());
        gauge(
                text,
                "etcd_server_quota_backend_bytes",
                "The store's quota; writes are rejected above it.",
                space.quotaBytes());
    }

    /** Also without an alarm there is a sample, so that its absence means something else. */
    private static void alarms(PrometheusText text, String self, List<Alarm> alarms) {
        text.head(
                ALARMS,
                "Whether the NOSPACE alarm is active, by the member that raised it.",
                "gauge");
        var members = new TreeMap<String, Integer>();
        members.put(self, 0);
        alarms.forEach(alarm -> members.put(alarm.member(), 1));
        members.forEach((member, raised) ->
                text.sample(
                        ALARMS,
                        List.of("server_id", "alarm_type"),
                        List.of(member, "NOSPACE"),
                        raised));
    }

    private static void gauge(PrometheusText text, String name, String help, long value) {
        text.head(name, help, "gauge");
        text.sample(name, List.of(), List.of(), (double) value);
    }

    private static void counter(PrometheusText text, String name, String help, long value) {
        text.head(name, help, "counter");
        text.sample(name, List.of(), List.of(), (double) value);
    }

    private static void histogram(
            PrometheusText text, String name, String help, Buckets durations) {
        text.head(name, help, "histogram");
        text.histogram(name, List.of(), List.of(), durations);
    }
}
