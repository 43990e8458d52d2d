package io.trireme.operations.status;

import io.trireme.apiserver.metrics.MetricSource;
import io.trireme.apiserver.metrics.PrometheusText;
import io.trireme.store.ClusterVersion;
import io.trireme.store.Store;

import java.util.List;

/** The cluster version, and the highest that this server supports. */
public record VersionMetrics(Store store) implements MetricSource {
    @Override
    public void print(PrometheusText text) {
        gauge(text, "trireme_cluster_version", "The cluster version.", store.clusterVersion());
        gauge(
                text,
                "trireme_server_version",
                "The highest cluster version that this server supports.",
                ClusterVersion.CURRENT);
    }

    private static void gauge(
            PrometheusText text, String name, String help, ClusterVersion version) {
        text.head(name, help, "gauge");
        text.sample(name, List.of(), List.of(), version.value());
    }
}
