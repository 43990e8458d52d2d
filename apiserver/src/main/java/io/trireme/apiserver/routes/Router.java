package io.trireme.apiserver.routes;

import io.trireme.api.codec.IndentedJson;
import io.trireme.api.codec.Json;
import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.ApiHandler;
import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.HttpHeaders;
import io.trireme.apiserver.Readiness;
import io.trireme.apiserver.RequestInfo;
import io.trireme.apiserver.ResourceCatalog;
import io.trireme.apiserver.User;
import io.trireme.apiserver.aggregation.Aggregation;
import io.trireme.apiserver.metrics.BuildInfo;
import io.trireme.apiserver.metrics.HealthMetrics;
import io.trireme.apiserver.metrics.PrometheusText;
import io.trireme.apiserver.tokens.ServiceAccountTokens;
import io.trireme.serving.HealthChecks;
import io.trireme.serving.TextReply;

import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

/** Gives an authorized request to what answers it. */
public final class Router implements ApiHandler {
    private static final Set<String> READ_METHODS = Set.of("GET", "HEAD");

    /** What there is for people who look after a server. */
    private static final List<String> PAGES =
            List.of("/healthz", "/livez", "/metrics", "/readyz", "/statusz", "/version");

    private final ResourceCatalog catalog;
    private final ApiHandler resources;
    private final AccessReviews reviews;
    private final DiscoveryRoutes discovery;
    private final Aggregation aggregation;
    private final OpenApiRoutes openApi;
    private final Optional<OpenIdRoutes> openId;
    private final HealthChecks livez;
    private final HealthChecks readyz;
    private final HealthChecks healthz;
    private final HealthMetrics healthMetrics = new HealthMetrics();
    private final StatusPage status;
    private final Supplier<String> metrics;
    private final SortedMap<String, ApiHandler> extensions;

    /**
     * What a router is made of.
     *
     * @param catalog what discovery tells
     * @param resources answers requests for stored objects, and for what nobody serves
     * @param aggregation what other API servers answer
     * @param tokens of service accounts, whose keys are told; empty if this cluster signs none
     * @param live why the process should be started again; rarely anything
     * @param ready why the server cannot serve now
     * @param metrics makes the text of {@code /metrics}
     * @param extensions what answers paths that are not Kubernetes', by their first part; guarded
     *     by RBAC as non-resource paths
     * @param clock tells how long the server has been up
     */
    public record Parts(
            ResourceCatalog catalog,
            ApiHandler resources,
            AccessReviews reviews,
            OpenApiSource openApi,
            Aggregation aggregation,
            Optional<ServiceAccountTokens> tokens,
            List<Readiness> live,
            List<Readiness> ready,
            Supplier<String> metrics,
            SortedMap<String, ApiHandler> extensions,
            InstantSource clock) {}

    public Router(Parts parts) {
        this.catalog = parts.catalog();
        this.resources = parts.resources();
        this.reviews = parts.reviews();
        this.aggregation = parts.aggregation();
        this.discovery = new DiscoveryRoutes(catalog, aggregation::versions);
        this.openApi = new OpenApiRoutes(parts.openApi(), catalog, aggregation, parts.clock());
        this.openId = parts.tokens().flatMap(OpenIdRoutes::of);
        this.livez = healthMetrics.observed("livez", parts.live());
        this.readyz = healthMetrics.observed("readyz", parts.ready());
        this.healthz = healthMetrics.observed("healthz", healthz(parts));
        this.status = new StatusPage(parts.clock());
        this.metrics = () -> parts.metrics().get() + PrometheusText.of(new BuildInfo());
        this.extensions = parts.extensions();
    }

    @Override
    public int objectCount(RequestInfo info) {
        return resources.objectCount(info);
    }

    /** Whether the process works, and has done what follows a start, as in Kubernetes. */
    private static List<Readiness> healthz(Parts parts) {
        var sources = new ArrayList<>(parts.live());
        for (var ready : parts.ready()) {
            sources.add(() -> {
                var hooks = new TreeMap<>(ready.checks());
                hooks.keySet().removeIf(check -> !check.startsWith("poststarthook/"));
                return hooks;
            });
        }
        return sources;
    }

    @Override
    public ApiReply handle(ApiRequest request, RequestInfo info, User user)
            throws InterruptedException {
        if (request.path().startsWith("//")) {
            return TextReply.pageNotFound();
        }
        var remote = aggregation.reply(request, info, user);
        if (remote.isPresent()) {
            return remote.get();
        }
        if (!info.resourceRequest()) {
            return other(request, info, user);
        }
        return AccessReviews.covers(info)
                ? reviews.handle(request, info, user)
                : resources.handle(request, info, user);
    }

    private ApiReply other(ApiRequest request, RequestInfo info, User user)
            throws InterruptedException {
        String path = trimmed(request.path());
        String first = path.equals("/") ? "" : path.substring(1).split("/", -1)[0];
        return switch (first) {
            case String _ when path.equals("/") -> read(request, this::paths);
            case "api", "apis" -> read(request, () -> discovery.reply(request, path));
            case "version" ->
                    path.equals("/version")
                            ? read(request, () -> json(VersionDocument.tree()))
                            : TextReply.pageNotFound();
            case "openapi" -> read(request, () -> openApi.reply(request));
            case String _ when openId.isPresent() && OpenIdRoutes.serves(path) ->
                    read(request, () -> openId.get().reply(path));
            case "livez" -> read(request, () -> livez.reply(request));
            case "readyz" -> read(request, () -> readyz.reply(request));
            case "healthz" -> read(request, () -> healthz.reply(request));
            case "statusz" ->
                    path.equals("/statusz")
                            ? read(request, () -> status.reply(PAGES))
                            : TextReply.pageNotFound();
            case "metrics" ->
                    switch (path) {
                        case "/metrics" -> read(request, () -> metrics(metrics.get()));
                        case "/metrics/slis" ->
                                read(request, () -> metrics(PrometheusText.of(healthMetrics)));
                        case String _ -> TextReply.pageNotFound();
                    };
            case String _ when extensions.containsKey(first) ->
                    extensions.get(first).handle(request, info, user);
            case String _ -> TextReply.pageNotFound();
        };
    }

    private static String trimmed(String path) {
        return path.length() > 1 && path.endsWith("/")
                ? path.substring(0, path.length() - 1)
                : path;
    }

    /** What answers a path; it may have to wait. */
    private interface Page {
        ApiReply reply() throws InterruptedException;
    }

    private static ApiReply read(ApiRequest request, Page page) throws InterruptedException {
        if (!READ_METHODS.contains(request.method())) {
            throw new ApiStatusException(ApiStatus.methodNotAllowed());
        }
        return page.reply();
    }

    /** What is no object of the API is always laid out for people, as in Kubernetes. */
    private static ApiReply json(ObjectNode tree) {
        return new ApiReply.Full(
                200,
                HttpHeaders.of("Content-Type", "application/json"),
                IndentedJson.of(Json.write(tree)));
    }

    private static ApiReply metrics(String text) {
        return new ApiReply.Full(
                200,
                HttpHeaders.of("Content-Type", PrometheusText.CONTENT_TYPE),
                text.getBytes(StandardCharsets.UTF_8));
    }

    private ApiReply paths() {
        var paths =
                new TreeSet<>(List.of("/api", "/apis", "/metrics", "/openapi/v2", "/openapi/v3"));
        paths.addAll(List.of("/metrics/slis", "/statusz", "/version"));
        openId.ifPresent(_ -> paths.addAll(OpenIdRoutes.PATHS));
        for (var definition : catalog.definitions()) {
            var kind = definition.kind();
            if (kind.group().isEmpty()) {
                paths.add("/api/" + kind.version());
            } else {
                paths.add("/apis/" + kind.group());
                paths.add("/apis/" + kind.group() + "/" + kind.version());
            }
        }
        for (var remote : aggregation.versions()) {
            paths.add("/apis/" + remote.version().group());
            paths.add("/apis/" + remote.version());
        }
        paths.addAll(livez.paths());
        paths.addAll(readyz.paths());
        paths.addAll(healthz.paths());
        var tree = JsonNodeFactory.instance.objectNode();
        paths.forEach(tree.putArray("paths")::add);
        return json(tree);
    }
}
