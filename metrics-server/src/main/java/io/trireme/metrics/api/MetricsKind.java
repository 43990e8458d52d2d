package io.trireme.metrics.api;

import io.trireme.api.GroupResource;

import java.util.Arrays;
import java.util.Optional;

/** The two kinds of the API. */
enum MetricsKind {
    NODE("NodeMetrics", "nodes", false),
    POD("PodMetrics", "pods", true);

    final String kind;
    final String plural;
    final boolean namespaced;

    MetricsKind(String kind, String plural, boolean namespaced) {
        this.kind = kind;
        this.plural = plural;
        this.namespaced = namespaced;
    }

    static Optional<MetricsKind> find(String plural) {
        return Arrays.stream(values()).filter(one -> one.plural.equals(plural)).findAny();
    }

    /** The resource whose objects are measured. */
    GroupResource measured() {
        return new GroupResource("", plural);
    }

    GroupResource resource() {
        return new GroupResource(MetricsDiscovery.VERSION.group(), plural);
    }
}
