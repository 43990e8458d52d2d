package io.trireme.apiserver.aggregation;

import io.trireme.apiserver.metrics.LabelledMetrics;
import io.trireme.apiserver.metrics.PrometheusText;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** The metrics of the APIServices' condition {@code Available}. */
final class AvailabilityMetrics {
    private static final String UNAVAILABLE = "aggregator_unavailable_apiservice";

    private final LabelledMetrics metrics = new LabelledMetrics();
    private final LabelledMetrics.Counter losses =
            metrics.counter(
                    UNAVAILABLE + "_total",
                    "Times that an APIService became unavailable.",
                    "name",
                    "reason");
    private Set<String> available = Set.of();

    synchronized void update(List<RemoteApi> apis) {
        for (RemoteApi api : apis) {
            if (!api.available() && available.contains(api.name())) {
                losses.increment(api.name(), api.reason());
            }
        }
        available =
                apis.stream()
                        .filter(RemoteApi::available)
                        .map(RemoteApi::name)
                        .collect(Collectors.toSet());
    }

    void print(PrometheusText text, List<RemoteApi> apis) {
        text.head(UNAVAILABLE, "1 if the APIService is not available.", "gauge");
        for (RemoteApi api : apis) {
            text.sample(UNAVAILABLE, List.of("name"), List.of(api.name()), api.available() ? 0 : 1);
        }
        metrics.print(text);
    }
}
