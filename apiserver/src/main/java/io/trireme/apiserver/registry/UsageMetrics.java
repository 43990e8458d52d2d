package io.trireme.apiserver.registry;

import io.trireme.api.GroupResource;
import io.trireme.apiserver.RequestInfo;
import io.trireme.apiserver.metrics.LabelledMetrics;
import io.trireme.apiserver.metrics.MetricSource;
import io.trireme.apiserver.metrics.PrometheusText;
import io.trireme.apiserver.registry.object.ServedResources;

import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;

/** The number of objects of each resource, and the deprecated APIs that clients have used. */
final class UsageMetrics implements MetricSource {
    private static final String OBJECTS = "apiserver_resource_objects";

    /** Kubernetes has deprecated this name, but dashboards still use it. */
    private static final String STORAGE_OBJECTS = "apiserver_storage_objects";

    private final ServedResources served;
    private final LabelledMetrics metrics = new LabelledMetrics();
    private final LabelledMetrics.Gauge deprecated =
            metrics.gauge(
                    "apiserver_requested_deprecated_apis",
                    "1 for each deprecated API that was requested from this server.",
                    "group",
                    "version",
                    "resource",
                    "subresource",
                    "removed_release");

    UsageMetrics(ServedResources served) {
        this.served = served;
    }

    /** No served API has a release in which it will be removed. */
    void deprecatedRequested(RequestInfo info) {
        boolean exists =
                info.subresource().isEmpty()
                        || served.find(info.groupVersion(), info.resource())
                                .map(resource -> resource.definition().subresources())
                                .filter(subresources ->
                                        subresources.containsKey(info.subresource()))
                                .isPresent();
        if (exists) {
            deprecated
                    .of(info.group(), info.version(), info.resource(), info.subresource(), "")
                    .set(1);
        }
    }

    @Override
    public void print(PrometheusText text) {
        metrics.print(text);
        var counts =
                new TreeMap<GroupResource, Integer>(Comparator.comparing(GroupResource::toString));
        served.stored()
                .forEach(resource ->
                        counts.put(
                                resource.storage(),
                                resource.cache().snapshot().namespace("").size()));
        text.head(OBJECTS, "Stored objects, by resource.", "gauge");
        counts.forEach((resource, count) ->
                text.sample(
                        OBJECTS,
                        List.of("group", "resource"),
                        List.of(resource.group(), resource.resource()),
                        count));
        text.head(STORAGE_OBJECTS, "Stored objects, by resource.", "gauge");
        counts.forEach((resource, count) ->
                text.sample(
                        STORAGE_OBJECTS, List.of("resource"), List.of(resource.toString()), count));
    }
}
