package io.trireme.server;

import io.trireme.apiserver.ApiHandler;
import io.trireme.apiserver.metrics.MetricSource;
import io.trireme.apiserver.metrics.PrometheusText;
import io.trireme.config.feature.Feature;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** A server's features in their order, and the parts that close with them. One thread adds them. */
final class Features implements AutoCloseable {
    private final List<Feature> all = new ArrayList<>();
    private final OpenParts parts = new OpenParts();

    <T extends Feature> T add(T feature) {
        all.add(feature);
        return closing(feature);
    }

    /** Adds a feature that only has metrics. */
    void addMetrics(MetricSource source) {
        add(
                new Feature() {
                    @Override
                    public void print(PrometheusText text) {
                        source.print(text);
                    }
                });
    }

    /** Adds a feature that only has work for a ready server. */
    void addWork(Callable<AutoCloseable> start) {
        add(
                new Feature() {
                    @Override
                    public List<Callable<AutoCloseable>> whenReady() {
                        return List.of(start);
                    }
                });
    }

    /** Closes a part after everything that is added later. */
    <T extends AutoCloseable> T closing(T part) {
        return parts.add(part);
    }

    List<Feature> all() {
        return List.copyOf(all);
    }

    ApiHandler routesBefore(ApiHandler last) {
        ApiHandler routes = last;
        for (Feature feature : all) {
            routes = feature.before(routes);
        }
        return routes;
    }

    /** Starts the features' work once the condition holds. It stops before anything else closes. */
    void startWhen(BooleanSupplier ready, Consumer<Throwable> failed) {
        var starts = new ArrayList<Callable<? extends AutoCloseable>>();
        all.forEach(feature -> starts.addAll(feature.whenReady()));
        closing(LateStart.when(ready, starts, failed));
    }

    @Override
    public void close() {
        parts.close();
    }
}
