package io.trireme.node.kubelet.server;

import io.trireme.apiserver.metrics.MetricSource;
import io.trireme.apiserver.metrics.PrometheusText;
import io.trireme.client.ObjectKey;
import io.trireme.node.kubelet.stats.FsStats;
import io.trireme.node.kubelet.stats.NodeStatistics;

import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;

/** The {@code kubelet_volume_stats_*} of {@code /metrics}: the usage of mounted claims. */
record VolumeMetrics(NodeStatistics statistics) implements MetricSource {
    private static final List<String> LABELS = List.of("namespace", "persistentvolumeclaim");

    @Override
    public void print(PrometheusText text) {
        Map<ObjectKey, FsStats> claims = statistics.claims();
        print(text, claims, "available_bytes", FsStats::availableBytes);
        print(text, claims, "capacity_bytes", FsStats::capacityBytes);
        print(text, claims, "used_bytes", FsStats::usedBytes);
        print(text, claims, "inodes", FsStats::inodes);
        print(text, claims, "inodes_free", FsStats::inodesFree);
        print(text, claims, "inodes_used", FsStats::inodesUsed);
    }

    private static void print(
            PrometheusText text,
            Map<ObjectKey, FsStats> claims,
            String suffix,
            ToLongFunction<FsStats> value) {
        String name = "kubelet_volume_stats_" + suffix;
        text.head(name, "", "gauge");
        claims.forEach((claim, fs) ->
                text.sample(
                        name,
                        LABELS,
                        List.of(claim.namespace(), claim.name()),
                        (double) value.applyAsLong(fs)));
    }
}
