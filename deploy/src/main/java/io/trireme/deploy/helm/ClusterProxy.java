package io.trireme.deploy.helm;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import io.trireme.api.codec.Json;
import io.trireme.api.discovery.MergedDiscovery;
import io.trireme.api.discovery.MergedDiscovery.RemoteVersion;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiClientException;
import io.trireme.client.ApiResponse;
import io.trireme.client.ApiStream;
import io.trireme.client.ApiTransport;
import io.trireme.client.ApiUnreachableException;
import io.trireme.operations.addons.ChartRelease;
import io.trireme.operations.addons.RenderedChart.Kind;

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
    private static final byte[] EMPTY = {'{', '}'};
    private static final String KEPT =
            "{\"apiVersion\":\"v1\",\"kind\":\"Status\",\"status\":\"Success\"}";

    private final String prefix = "/" + UUID.randomUUID();
    private final ApiTransport cluster;
    private final Collection<Kind> kinds;
    private final Optional<ChartRelease> guard;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final HttpServer server;

    /**
     * @param guard judges Helm's deletions; empty to reject all writes
     */
    ClusterProxy(ApiTransport cluster, Collection<Kind> kinds, Optional<ChartRelease> guard)
            throws IOException {
        this.cluster = cluster;
        this.kinds = kinds;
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
        String kept = path.startsWith("/openapi/") ? "accept" : "content-type";
        Optional.ofNullable(exchange.getRequestHeaders().getFirst(kept))
                .ifPresent(value -> headers.put(kept, value));
        var call = new ApiCall(method, target, headers, exchange.getRequestBody().readAllBytes());
        if (target.matches(".*[?&]watch=true.*")) {
            watch(exchange, call);
            return;
        }
        ApiResponse response = cluster.call(call);
        List<Kind> own = kinds.stream().filter(one -> isListed(one, path)).toList();
        if (!own.isEmpty() && (response.success() || response.status() == 404)) {
            var served = (ObjectNode) Json.parse(response.success() ? response.body() : EMPTY);
            reply(exchange, 200, JSON, Json.write(addKinds(path, served, own)));
            return;
        }
        for (String name : List.of("warning", "retry-after")) {
            Optional.ofNullable(response.headers().get(name))
                    .ifPresent(value -> exchange.getResponseHeaders().set(name, value));
        }
        String type = response.headers().getOrDefault("content-type", JSON);
        reply(exchange, response.status(), type, response.body());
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

    private static boolean isListed(Kind kind, String path) {
        return path.equals("/apis") || path.equals("/apis/" + kind.version());
    }

    private static ObjectNode addKinds(String path, ObjectNode list, List<Kind> own) {
        if (path.equals("/apis")) {
            var versions = own.stream().map(Kind::version);
            var added = versions.map(one -> new RemoteVersion(one, 0, 0, Optional.empty(), true));
            return MergedDiscovery.groupList(list, added.toList());
        }
        list.put("kind", "APIResourceList").put("apiVersion", "v1");
        list.put("groupVersion", own.getFirst().version().toString());
        for (Kind kind : own) {
            ObjectNode resource = list.withArrayProperty("resources").addObject();
            resource.put("name", kind.plural()).put("kind", kind.name());
            resource.put("namespaced", kind.namespaced());
        }
        return list;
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
