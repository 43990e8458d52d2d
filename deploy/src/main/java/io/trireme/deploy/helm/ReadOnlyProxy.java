package io.trireme.deploy.helm;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import io.trireme.api.codec.Json;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiResponse;
import io.trireme.client.ApiTransport;
import io.trireme.client.ApiUnreachableException;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.MessageDigest;
import java.util.Collection;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * The cluster as {@code helm} sees it while it renders: read-only, and with the kinds of the
 * chart's directory {@code crds}, which {@code helm install} would have created by then.
 *
 * <p>Helm sends no token without TLS, so a random path keeps other users of this machine out.
 */
final class ReadOnlyProxy implements AutoCloseable {
    private final String prefix = "/" + UUID.randomUUID();
    private final ApiTransport cluster;
    private final Collection<JsonNode> definitions;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final HttpServer server;

    private ReadOnlyProxy(
            ApiTransport cluster, Collection<JsonNode> definitions, HttpServer server) {
        this.cluster = cluster;
        this.definitions = definitions;
        this.server = server;
    }

    static ReadOnlyProxy open(ApiTransport cluster, Collection<JsonNode> definitions)
            throws IOException {
        var server =
                HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
        var proxy = new ReadOnlyProxy(cluster, definitions, server);
        server.createContext("/", proxy::handle);
        server.setExecutor(proxy.threads);
        server.start();
        return proxy;
    }

    String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort() + prefix;
    }

    private void handle(HttpExchange exchange) throws IOException {
        String target = exchange.getRequestURI().toString();
        String given = target.substring(0, Math.min(target.length(), prefix.length() + 1));
        try {
            if (exchange.getRequestMethod().equals("GET")
                    && MessageDigest.isEqual(
                            given.getBytes(UTF_8), (prefix + "/").getBytes(UTF_8))) {
                forward(exchange, target.substring(prefix.length()));
            } else {
                exchange.sendResponseHeaders(403, -1);
            }
        } catch (ApiUnreachableException e) {
            reply(exchange, 502, "text/plain", e.getMessage().getBytes(UTF_8));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            exchange.close();
        }
    }

    private void forward(HttpExchange exchange, String target)
            throws IOException, InterruptedException {
        ApiResponse response = cluster.call(ApiCall.get(target));
        String path = target.replaceFirst("\\?.*", "");
        if (path.matches("/apis(/[^/]+/[^/]+)?")
                && (response.success() || response.status() == 404)) {
            ObjectNode discovery =
                    response.success()
                            ? (ObjectNode) Json.parse(response.body())
                            : JsonNodeFactory.instance.objectNode();
            definitions.forEach(one -> addKind(path, discovery, one.path("spec")));
            if (!discovery.isEmpty()) {
                reply(exchange, 200, "application/json", Json.write(discovery));
                return;
            }
        }
        reply(exchange, response.status(), "application/json", response.body());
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
