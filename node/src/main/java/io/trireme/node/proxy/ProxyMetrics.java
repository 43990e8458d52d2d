package io.trireme.node.proxy;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;

import io.trireme.client.metrics.MetricName;
import io.trireme.node.linux.IpFamily;

import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;

/**
 * The proxy's metrics, under kube-proxy's names. One sync writes the rules of all IP families, so
 * it counts for each. A start is a value of {@link System#nanoTime}.
 */
final class ProxyMetrics {
    private static final String PREFIX = "kubeproxy_";
    private static final String FAILURES = "sync_proxy_rules_nftables_sync_failures_total";

    private final MetricRegistry registry;
    private final InstantSource clock;
    private final List<IpFamily> families;
    private volatile long lastQueuedSeconds;
    private volatile long lastSyncSeconds;

    ProxyMetrics(MetricRegistry registry, InstantSource clock, List<InetAddress> nodeAddresses) {
        this.registry = registry;
        this.clock = clock;
        this.families = nodeAddresses.stream().map(IpFamily::of).distinct().toList();
        gauge("sync_proxy_rules_last_queued_timestamp_seconds", () -> lastQueuedSeconds);
        gauge("sync_proxy_rules_last_timestamp_seconds", () -> lastSyncSeconds);
        names(FAILURES).forEach(registry::counter);
    }

    void serviceChanged() {
        queued("sync_proxy_rules_service_changes_total");
    }

    void endpointsChanged() {
        queued("sync_proxy_rules_endpoint_changes_total");
    }

    void synced(boolean full, long start) {
        observe("sync_proxy_rules_duration_seconds", since(start));
        observe(
                "sync_" + (full ? "full" : "partial") + "_proxy_rules_duration_seconds",
                since(start));
        lastSyncSeconds = clock.instant().getEpochSecond();
    }

    /** The epoch before the first sync. */
    Instant lastSync() {
        return Instant.ofEpochSecond(lastSyncSeconds);
    }

    void syncFailed() {
        names(FAILURES).forEach(name -> registry.counter(name).inc());
    }

    /** The trigger time comes from another machine, so only the wall clock can be used. */
    void programmed(Instant triggerTime) {
        observe(
                "network_programming_duration_seconds",
                Duration.between(triggerTime, clock.instant()));
    }

    void conntrackCleaned(IpFamily family, long start, long deleted) {
        registry.timer(name("conntrack_reconciler_sync_duration_seconds", family))
                .update(since(start));
        registry.counter(name("conntrack_reconciler_deleted_entries_total", family)).inc(deleted);
    }

    private void queued(String counter) {
        registry.counter(PREFIX + counter).inc();
        lastQueuedSeconds = clock.instant().getEpochSecond();
    }

    private void observe(String timer, Duration duration) {
        names(timer).forEach(name -> registry.timer(name).update(duration));
    }

    private static Duration since(long start) {
        return Duration.ofNanos(System.nanoTime() - start);
    }

    private void gauge(String metric, Gauge<Long> gauge) {
        for (String name : names(metric)) {
            registry.remove(name);
            registry.register(name, gauge);
        }
    }

    private List<String> names(String metric) {
        return families.stream().map(family -> name(metric, family)).toList();
    }

    private static String name(String metric, IpFamily family) {
        return MetricName.of(PREFIX + metric, "ip_family", "IPv" + family.version());
    }
}
