package io.trireme.apiserver.aggregation;

import io.trireme.api.GroupResource;
import io.trireme.apiserver.Derived;
import io.trireme.apiserver.ObjectReader;
import io.trireme.apiserver.metrics.PrometheusText;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The remote APIs of the moment, by the watch cache. Any thread may ask, event loops too. */
public final class RemoteApis implements AutoCloseable {
    public static final GroupResource RESOURCE =
            new GroupResource("apiregistration.k8s.io", "apiservices");

    private static final String APIS = "/apis/";
    private static final String OPEN_API = "/openapi/v3";

    private final ObjectReader objects;
    private final AvailabilityMetrics metrics = new AvailabilityMetrics();
    private final Derived<Present> present;

    private record Present(List<RemoteApi> all, Map<String, RemoteApi> byVersion) {}

    private RemoteApis(ObjectReader objects) {
        this.objects = objects;
        present = Derived.from(objects, List.of(RESOURCE), this::read);
    }

    public static RemoteApis open(ObjectReader objects) {
        return new RemoteApis(objects);
    }

    /** By name. */
    public List<RemoteApi> all() {
        return present.present().all();
    }

    /**
     * What answers a path below {@code /apis}, or its OpenAPI document; a path or the target of a
     * request as it was sent, query and all.
     */
    public Optional<RemoteApi> find(String path) {
        var byVersion = present.present().byVersion();
        int start = path.startsWith(OPEN_API) ? OPEN_API.length() : 0;
        if (byVersion.isEmpty() || !path.startsWith(APIS, start)) {
            return Optional.empty();
        }
        start += APIS.length();
        int group = end(path, start);
        int version = group == path.length() ? group : end(path, group + 1);
        return Optional.ofNullable(byVersion.get(path.substring(start, version)));
    }

    void printMetrics(PrometheusText text) {
        metrics.print(text, all());
    }

    /** Where a part of a path ends. */
    private static int end(String path, int from) {
        for (int i = from; i < path.length(); i++) {
            char c = path.charAt(i);
            if (c == '/' || c == '?') {
                return i;
            }
        }
        return path.length();
    }

    private Present read() {
        var all =
                objects.stream(RESOURCE, "").map(RemoteApi::of).flatMap(Optional::stream).toList();
        metrics.update(all);
        var byVersion = new TreeMap<String, RemoteApi>();
        all.forEach(api -> byVersion.put(api.version().toString(), api));
        return new Present(all, byVersion);
    }

    @Override
    public void close() {
        present.close();
    }
}
