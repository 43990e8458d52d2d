package io.trireme.deploy.helm;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import io.trireme.api.codec.Json;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiClientException;
import io.trireme.client.ApiResponse;
import io.trireme.client.ApiStream;
import io.trireme.client.ApiTransport;
import io.trireme.client.ApiUnreachableException;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.MessageDigest;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * The cluster as {@code helm} sees it. While Helm renders, it is read-only, and has the kinds of
 * the chart's directory {@code crds}. While Helm changes a release, it ignores the deletion of what
 * has to be kept: Helm has no option for that, and {@code uninstall} ignores a live object's
 * annotation.
 *
 * <p>Helm sends no token without TLS, so a random path keeps other users of this machine out.
 */
final class ClusterProxy implements AutoCloseable {
    private static final String JSON = "application/json";
    private static final String KEPT =
            "{\"apiVersion\":\"v1\",\"kind\":\"Status\",\"status\":\"Success\"}";

    private final String prefix = "/" + UUID.randomUUID();
    private final ApiTransport cluster;
    private final Collection<JsonNode> definitions;
    private final Optional<Guard> guard;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final HttpServer server;

    /** The judge of Helm's deletions. */
    interface Guard {
        boolean allowsDeletion(String path) throws InterruptedException;
    }

    /**
     * @param guard empty to reject all writes
     */
    ClusterProxy(ApiTransport cluster, Collection<JsonNode> definitions, Optional<Guard> guard)
            throws IOException {
        this.cluster = cluster;
        this.definitions = definitions;
        this.guard = guard;
        server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
        server.createContext("/", this::handle);
        server.setExecutor(threads);
        server.start();
    }

    String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort() + prefix;
    }

    private void handle(HttpExchange exchange) throws IOException {
        String target = exchange.getRequestURI().toString();
        String given = target.substring(0, Math.min(target.length(), prefix.length() + 1));
        try {
            if ((guard.isPresent() || exchange.getRequestMethod().equals("GET"))
                    && MessageDigest.isEqual(
                            given.getBytes(UTF_8), (prefix + "/").getBytes(UTF_8))) {
                forward(exchange, target.substring(prefix.length()));
            } else {
                exchange.sendResponseHeaders(403, -1);
            }
        } catch (ApiUnreachableException | ApiClientException e) {
            reply(exchange, 502, "text/plain", e.getMessage().getBytes(UTF_8));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            exchange.close();
        }
    }

    private void forward(HttpExchange exchange, String target)
            throws IOException, InterruptedException {
        String method = exchange.getRequestMethod();
        String path = target.replaceFirst("\\?.*", "");
        if (method.equals("DELETE") && !guard.orElseThrow().allowsDeletion(path)) {
            reply(exchange, 200, JSON, KEPT.getBytes(UTF_8));
            return;
        }
        // Watches are read as lines, and discovery is edited, so all but OpenAPI must be JSON.
        var headers = new TreeMap<>(Map.of("accept", JSON));
        for (String name :
                path.startsWith("/openapi/") ? List.of("accept") : List.of("content-type")) {
            Optional.ofNullable(exchange.getRequestHeaders().getFirst(name))
                    .ifPresent(value -> headers.put(name, value));
        }
        var call = new ApiCall(method, target, headers, exchange.getRequestBody().readAllBytes());
        if (target.matches(".*[?&]watch=true.*")) {
            watch(exchange, call);
            return;
        }
        ApiResponse response = cluster.call(call);
        if (path.matches("/apis(/[^/]+/[^/]+)?")
                && (response.success() || response.status() == 404)) {
            ObjectNode discovery =
                    response.success()
                            ? (ObjectNode) Json.parse(response.body())
                            : JsonNodeFactory.instance.objectNode();
            definitions.forEach(one -> addKind(path, discovery, one.path("spec")));
            if (!discovery.isEmpty()) {
                reply(exchange, 200, JSON, Json.write(discovery));
                return;
            }
        }
        for (String name : List.of("warning", "retry-after")) {
            Optional.ofNullable(response.headers().get(name))
                    .ifPresent(value -> exchange.getResponseHeaders().set(name, value));
        }
        reply(
                exchange,
                response.status(),
                response.headers().getOrDefault("content-type", JSON),
                response.body());
    }

    private void watch(HttpExchange exchange, ApiCall call)
            throws IOException, InterruptedException {
        try (ApiStream events = cluster.stream(call)) {
            exchange.getResponseHeaders().set("Content-Type", JSON);
            exchange.sendResponseHeaders(events.status(), 0);
            OutputStream out = exchange.getResponseBody();
            out.flush();
            for (var line = events.nextLine(); line.isPresent(); line = events.nextLine()) {
                out.write(line.get());
                out.write('\n');
                out.flush();
            }
        }
    }

    private static void addKind(String path, ObjectNode discovery, JsonNode definition) {
        String group = definition.path("group").asString("");
        for (JsonNode version : definition.path("versions")) {
            if (!version.path("served").asBoolean(false)) {
                continue;
            }
            String name = version.path("name").asString("");
            String groupVersion = group + "/" + name;
            if (path.equals("/apis")) {
                ObjectNode entry = item(discovery, "groups", "name", group);
                entry.putIfAbsent(
                        "preferredVersion",
                        item(entry, "versions", "version", name).put("groupVersion", groupVersion));
            } else if (path.equals("/apis/" + groupVersion)) {
                discovery
                        .put("kind", "APIResourceList")
                        .put("apiVersion", "v1")
                        .put("groupVersion", groupVersion);
                item(discovery, "resources", "name", definition.at("/names/plural").asString(""))
                        .put("kind", definition.at("/names/kind").asString(""))
                        .put(
                                "namespaced",
                                definition.path("scope").asString("").equals("Namespaced"));
            }
        }
    }

    /** Finds the item of a list by its key, or adds it. */
    private static ObjectNode item(ObjectNode parent, String list, String key, String value) {
        ArrayNode items = parent.withArrayProperty(list);
        return items.valueStream()
                .filter(one -> one.path(key).asString("").equals(value))
                .map(ObjectNode.class::cast)
                .findFirst()
                .orElseGet(() -> items.addObject().put(key, value));
    }

    private static void reply(HttpExchange exchange, int status, String type, byte[] body)
            throws IOException {
        exchange.getResponseHeaders().set("Content-Type", type);
        exchange.sendResponseHeaders(status, body.length);
        exchange.getResponseBody().write(body);
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
