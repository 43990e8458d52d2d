package io.trireme.server.monitoring;

import io.trireme.api.GroupResource;
import io.trireme.api.codec.Json;
import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.ApiHandler;
import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.HttpHeaders;
import io.trireme.apiserver.ObjectReader;
import io.trireme.apiserver.metrics.PrometheusText;
import io.trireme.apiserver.registry.IdentityLease;
import io.trireme.apiserver.registry.connect.KubeletClient;
import io.trireme.config.HostPort;
import io.trireme.config.feature.Feature;
import io.trireme.store.Members;

import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * {@code GET /trireme/v1/monitoring/…}: the targets {@code servers} and {@code nodes} for
 * Prometheus' HTTP service discovery, and {@code nodes/NAME/metrics…}. Unlike {@code nodes/proxy},
 * the permission for these paths reaches nothing of a kubelet but its metrics.
 *
 * @param advertise this server's API address
 */
public record MonitoringRoutes(
        HostPort advertise, Members members, ObjectReader objects, KubeletClient kubelets)
        implements Feature {
    private static final String PREFIX = "/trireme/v1/monitoring/";
    private static final GroupResource NODES = new GroupResource("", "nodes");
    private static final GroupResource LEASES = new GroupResource("coordination.k8s.io", "leases");
    private static final Pattern NODE_METRICS =
            Pattern.compile("nodes/([^/]+)(/metrics(?:/cadvisor|/probes|/resource)?)");

    /** The paths below {@code /metrics}. {@code /resource} would repeat two series of cAdvisor. */
    private static final List<String> SCRAPED = List.of("", "/cadvisor", "/probes");

    private static final int RESPONSE_BYTES_MAX = 16 << 20;
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** Handles these routes, and gives all other requests to another handler. */
    @Override
    public ApiHandler before(ApiHandler others) {
        return (request, info, user) ->
                request.path().startsWith(PREFIX)
                        ? handle(request)
                        : others.handle(request, info, user);
    }

    private ApiReply handle(ApiRequest request) throws InterruptedException {
        if (!request.method().equals("GET")) {
            throw new ApiStatusException(ApiStatus.methodNotAllowed());
        }
        String path = request.path().substring(PREFIX.length());
        var metrics = NODE_METRICS.matcher(path);
        if (metrics.matches()) {
            return scrape(metrics.group(1), metrics.group(2));
        }
        ArrayNode targets =
                switch (path) {
                    case "servers" -> servers();
                    case "nodes" ->
                            nodes(request.headers().first("Host").orElse(advertise.toString()));
                    default -> throw new ApiStatusException(ApiStatus.unknownResource());
                };
        return ApiReply.json(Json.write(targets));
    }

    /** All members, so that a server that is down stays a target. */
    private ArrayNode servers() {
        var targets = JsonNodeFactory.instance.arrayNode();
        for (Members.Member member : members.all()) {
            findApi(member)
                    .ifPresent(api -> add(targets, api.toString()).put("server", member.id()));
        }
        return targets;
    }

    /** The API addresses of all members. */
    public List<HostPort> apis() {
        return members.all().stream().flatMap(member -> findApi(member).stream()).toList();
    }

    /** A server that has no Lease is expected beside its store member, at this server's port. */
    public Optional<HostPort> findApi(Members.Member member) {
        Optional<HostPort> advertised =
                objects.find(LEASES, "kube-system", IdentityLease.name(member.id()))
                        .map(lease -> lease.at("/metadata/annotations"))
                        .map(all -> all.path("kubernetes.io/peer-advertise-address").asString(""))
                        .flatMap(HostPort::parse);
        int port = advertised.orElse(advertise).port();
        return advertised
                .filter(address -> !address.isEverywhere())
                .or(() ->
                        HostPort.parse(member.address())
                                .map(raft -> new HostPort(raft.host(), port)));
    }

    /**
     * @param api the address at which Prometheus reaches the API
     */
    private ArrayNode nodes(String api) {
        var targets = JsonNodeFactory.instance.arrayNode();
        List<String> names =
                objects.stream(NODES, "")
                        .filter(MonitoringRoutes::hasKubelet)
                        .map(node -> node.at("/metadata/name").asString(""))
                        .toList();
        for (String name : names) {
            String metrics = "/trireme/v1/monitoring/nodes/%s/metrics".formatted(name);
            for (String suffix : SCRAPED) {
                add(targets, api)
                        .put("__metrics_path__", metrics + suffix)
                        .put("instance", name)
                        .put("node", name)
                        .put("metrics_path", "/metrics" + suffix);
            }
        }
        return targets;
    }

    private static boolean hasKubelet(ObjectNode node) {
        return node.at("/status/daemonEndpoints/kubeletEndpoint/Port").asInt(0) > 0;
    }

    /** Adds a target, and returns its labels. */
    private static ObjectNode add(ArrayNode targets, String address) {
        var group = targets.addObject();
        group.putArray("targets").add(address);
        return group.putObject("labels");
    }

    private ApiReply scrape(String name, String path) throws InterruptedException {
        ObjectNode node =
                objects.find(NODES, "", name)
                        .orElseThrow(() -> new ApiStatusException(ApiStatus.notFound(NODES, name)));
        if (!hasKubelet(node)) {
            throw new ApiStatusException(ApiStatus.badRequest("node " + name + " has no kubelet"));
        }
        try {
            return new ApiReply.Full(
                    200,
                    HttpHeaders.of("Content-Type", PrometheusText.CONTENT_TYPE),
                    kubelets.get(node, path, RESPONSE_BYTES_MAX, TIMEOUT));
        } catch (IOException e) {
            // Not 5xx, which would count a node's failure among those of the API.
            throw new ApiStatusException(
                    ApiStatus.bare(
                            424,
                            "FailedDependency",
                            "cannot scrape node " + name + ": " + e.getMessage()));
        }
    }
}
