package io.trireme.apiserver.routes;

import io.trireme.apiserver.aggregation.Aggregation;
import io.trireme.apiserver.metrics.MetricSource;
import io.trireme.apiserver.metrics.PrometheusText;

import java.util.List;
import java.util.stream.Stream;

/** The server's version and the availability of aggregated APIs, as metrics. */
record DiscoveryMetrics(Aggregation aggregation) implements MetricSource {
    private static final String BUILD = "kubernetes_build_info";
    private static final String UNAVAILABLE = "aggregator_unavailable_apiservice";

    @Override
    public void print(PrometheusText text) {
        var version = VersionDocument.tree();
        text.head(BUILD, "Always 1; the labels give the version.", "gauge");
        text.sample(
                BUILD,
                List.of("major", "minor", "git_version", "platform"),
                Stream.of("major", "minor", "gitVersion", "platform")
                        .map(field -> version.path(field).asString())
                        .toList(),
                1);
        text.head(UNAVAILABLE, "1 if the APIService is not available.", "gauge");
        for (var api : aggregation.remoteApis()) {
            text.sample(UNAVAILABLE, List.of("name"), List.of(api.name()), api.available() ? 0 : 1);
        }
    }
}
