package io.trireme.apiserver.metrics;

import io.trireme.apiserver.Readiness;
import io.trireme.serving.HealthChecks;

import java.util.List;

/** The results of health checks as the metrics of {@code /metrics/slis} (KEP-3466). */
public final class HealthMetrics implements MetricSource {
    private final LabelledMetrics metrics = new LabelledMetrics();
    private final LabelledMetrics.Gauge last =
            metrics.gauge(
                    "kubernetes_healthcheck",
                    "The last result of a health check: 1 if it passed.",
                    "name",
                    "type");
    private final LabelledMetrics.Counter total =
            metrics.counter(
                    "kubernetes_healthchecks_total",
                    "The results of health checks.",
                    "name",
                    "status",
                    "type");

    /** A health endpoint whose results are recorded here. */
    public HealthChecks observed(String type, List<Readiness> sources) {
        return new HealthChecks(
                type, sources.stream().map(source -> observed(type, source)).toList());
    }

    private Readiness observed(String type, Readiness source) {
        return () -> {
            var results = source.checks();
            results.forEach((name, failure) -> {
                last.of(name, type).set(failure.isEmpty() ? 1 : 0);
                total.increment(name, failure.isEmpty() ? "success" : "error", type);
            });
            return results;
        };
    }

    @Override
    public void print(PrometheusText text) {
        metrics.print(text);
    }
}
