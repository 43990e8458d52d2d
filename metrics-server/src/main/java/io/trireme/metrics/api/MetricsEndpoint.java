package io.trireme.metrics.api;

import io.trireme.api.selector.FieldSelector;
import io.trireme.api.selector.LabelSelector;
import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.HttpHeaders;
import io.trireme.apiserver.ObjectIndex;
import io.trireme.apiserver.RequestInfo;
import io.trireme.apiserver.http.ObjectReplies;
import io.trireme.metrics.source.ClusterUsage;
import io.trireme.metrics.source.Measured;

import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Get and list of NodeMetrics and PodMetrics, and the API's own documents. */
record MetricsEndpoint(ClusterUsage usage, InstantSource clock) {
    private static final String NAME = "metadata.name";
    private static final Set<String> SELECTABLE = Set.of(NAME, "metadata.namespace");

    static boolean covers(String path) {
        return path.startsWith(MetricsDiscovery.ROOT + "/")
                || path.equals(MetricsDiscovery.ROOT)
                || path.equals(MetricsDiscovery.OPEN_API_PATH);
    }

    /**
     * @throws ApiStatusException if the request is wrong, or its object has no metrics
     */
    ApiReply reply(ApiRequest request, RequestInfo info) {
        if (!Set.of("GET", "HEAD").contains(request.method())) {
            throw new ApiStatusException(ApiStatus.methodNotAllowed());
        }
        if (request.path().equals(MetricsDiscovery.OPEN_API_PATH)) {
            return new ApiReply.Full(
                    200,
                    HttpHeaders.of("Content-Type", "application/json"),
                    MetricsDiscovery.openApi());
        }
        if (!info.resourceRequest()) {
            return ObjectReplies.of(200, MetricsDiscovery.resourceList(), request);
        }
        MetricsKind kind =
                MetricsKind.find(info.resource())
                        .filter(found -> isPathOf(found, info))
                        .orElseThrow(() -> new ApiStatusException(ApiStatus.unknownResource()));
        var replies = MetricsReplies.of(request, new MetricsJson(kind, clock.instant()));
        return switch (info.verb()) {
            case "get" -> replies.one(get(kind, info));
            case "list" -> replies.list(list(kind, info, selector(request)));
            default -> throw new ApiStatusException(ApiStatus.methodNotAllowed());
        };
    }

    private static boolean isPathOf(MetricsKind kind, RequestInfo info) {
        boolean inNamespace = !info.namespace().isEmpty();
        return switch (info.parts().size()) {
            case 1 -> kind.namespaced || !inNamespace;
            case 2 -> kind.namespaced == inNamespace;
            default -> false;
        };
    }

    private Measured get(MetricsKind kind, RequestInfo info) {
        var object = usage.index().find(kind.measured(), info.namespace(), info.name());
        if (object.isEmpty()) {
            throw new ApiStatusException(ApiStatus.notFound(kind.measured(), info.name()));
        }
        return measure(kind, List.of(object.get()))
                .findAny()
                .orElseThrow(() ->
                        new ApiStatusException(ApiStatus.notFound(kind.resource(), info.name())));
    }

    private Stream<Measured> list(
            MetricsKind kind, RequestInfo info, Predicate<ObjectIndex.Entry> selector) {
        var objects = usage.index().list(kind.measured(), info.namespace());
        return measure(kind, objects.stream().filter(selector).toList());
    }

    private Stream<Measured> measure(MetricsKind kind, List<ObjectIndex.Entry> objects) {
        return switch (kind) {
            case NODE -> usage.ofNodes(objects);
            case POD -> usage.ofPods(objects);
        };
    }

    private static Predicate<ObjectIndex.Entry> selector(ApiRequest request) {
        var labels = LabelSelector.parse(request.query().text("labelSelector"));
        var fields = FieldSelector.parse(request.query().text("fieldSelector"));
        for (var requirement : fields.requirements()) {
            if (!SELECTABLE.contains(requirement.field())) {
                throw new ApiStatusException(
                        ApiStatus.badRequest(
                                "\"%s\" is not a known field selector: only \"metadata.name\", \"metadata.namespace\""
                                        .formatted(requirement.field())));
            }
        }
        return object ->
                labels.matches(object.labels())
                        && fields.matches(
                                field -> field.equals(NAME) ? object.name() : object.namespace());
    }
}
