package io.trireme.node.proxy;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;

import io.trireme.client.metrics.MetricName;
import io.trireme.node.linux.IpFamily;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.TimeUnit;

/** The proxy's metrics, under kube-proxy's names. A start is a value of {@link System#nanoTime}. */
final class ProxyMetrics {
    private static final String PREFIX = "kubeproxy_";

    private final MetricRegistry registry;
    private final InstantSource clock;
    private volatile long lastQueuedSeconds;
    private volatile long lastSyncSeconds;

    ProxyMetrics(MetricRegistry registry, InstantSource clock) {
        this.registry = registry;
        this.clock = clock;
        gauge("sync_proxy_rules_last_queued_timestamp_seconds", () -> lastQueuedSeconds);
        gauge("sync_proxy_rules_last_timestamp_seconds", () -> lastSyncSeconds);
        registry.counter(PREFIX + "sync_proxy_rules_nftables_sync_failures_total");
    }

    void serviceChanged() {
        queued("sync_proxy_rules_service_changes_total");
    }

    void endpointsChanged() {
        queued("sync_proxy_rules_endpoint_changes_total");
    }

    void synced(boolean full, long start) {
        time("sync_proxy_rules_duration_seconds", start);
        time("sync_" + (full ? "full" : "partial") + "_proxy_rules_duration_seconds", start);
        lastSyncSeconds = clock.instant().getEpochSecond();
    }

    /** The epoch before the first sync. */
    Instant lastSync() {
        return Instant.ofEpochSecond(lastSyncSeconds);
    }

    void syncFailed() {
        registry.counter(PREFIX + "sync_proxy_rules_nftables_sync_failures_total").inc();
    }

    /** The trigger time comes from another machine, so only the wall clock can be used. */
    void programmed(Instant triggerTime) {
        registry.timer(PREFIX + "network_programming_duration_seconds")
                .update(Duration.between(triggerTime, clock.instant()));
    }

    void conntrackCleaned(IpFamily family, long start, long deleted) {
        String[] label = {"ip_family", "IPv" + family.version()};
        time(MetricName.of("conntrack_reconciler_sync_duration_seconds", label), start);
        registry.counter(
                        PREFIX + MetricName.of("conntrack_reconciler_deleted_entries_total", label))
                .inc(deleted);
    }

    private void queued(String counter) {
        registry.counter(PREFIX + counter).inc();
        lastQueuedSeconds = clock.instant().getEpochSecond();
    }

    private void time(String name, long start) {
        registry.timer(PREFIX + name).update(System.nanoTime() - start, TimeUnit.NANOSECONDS);
    }

    private void gauge(String name, Gauge<Long> gauge) {
        registry.remove(PREFIX + name);
        registry.register(PREFIX + name, gauge);
    }
}
