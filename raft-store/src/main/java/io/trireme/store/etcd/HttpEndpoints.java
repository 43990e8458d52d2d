package io.trireme.store.etcd;

import io.grpc.MethodDescriptor;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.trireme.store.Store;
import io.trireme.store.StoreException;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;

/**
 * The plain HTTP endpoints of etcd's client port: {@code /version}, {@code /health} and the {@link
 * JsonGateway}.
 */
final class HttpEndpoints {
    private static final Logger LOG = LoggerFactory.getLogger(HttpEndpoints.class);

    /** Without a quorum, a health check blocks until the store's request timeout. */
    private static final int REQUESTS_MAX = 256;

    private final Store store;
    private final JsonGateway gateway;
    private final Executor threads;
    private final Semaphore slots = new Semaphore(REQUESTS_MAX);

    HttpEndpoints(Store store, JsonGateway gateway, Executor threads) {
        this.gateway = gateway;
        this.store = store;
        this.threads = threads;
    }

    /** A complete response. */
    record Response(HttpResponseStatus status, Map<String, String> fields, String text) {
        static Response json(HttpResponseStatus status, String text) {
            return new Response(status, Map.of("content-type", "application/json"), text);
        }

        static Response error(HttpResponseStatus status) {
            return new Response(
                    status,
                    Map.of("content-type", "text/plain; charset=utf-8"),
                    status.reasonPhrase() + "\n");
        }

        static Response allowOnly(String method) {
            Response error = error(HttpResponseStatus.METHOD_NOT_ALLOWED);
            var fields = new TreeMap<>(error.fields());
            fields.put("allow", method);
            return new Response(error.status(), fields, error.text());
        }

        byte[] body() {
            return text.getBytes(StandardCharsets.UTF_8);
        }

        Map<String, String> headers() {
            var headers = new TreeMap<>(fields);
            headers.put("content-length", Integer.toString(body().length));
            return headers;
        }
    }

    /** Returns at once, and responds from another thread. */
    void serve(HttpExchange exchange) {
        String method = exchange.request().method();
        var uri = new QueryStringDecoder(exchange.request().uri());
        Optional<MethodDescriptor<?, ?>> route = GatewayRoutes.find(uri.rawPath());
        try {
            if (route.isEmpty()) {
                serveStatus(exchange, uri);
            } else if (method.equals("POST")) {
                threads.execute(() -> gateway.call(route.get(), exchange));
            } else {
                exchange.respond(Response.allowOnly("POST"));
            }
        } catch (RejectedExecutionException _) {
            exchange.respond(Response.error(HttpResponseStatus.SERVICE_UNAVAILABLE));
        }
    }

    private void serveStatus(HttpExchange exchange, QueryStringDecoder uri) {
        if (!slots.tryAcquire()) {
            exchange.respond(Response.error(HttpResponseStatus.TOO_MANY_REQUESTS));
            return;
        }
        threads.execute(() -> {
            try {
                exchange.respond(status(exchange.request().method(), uri));
            } finally {
                slots.release();
            }
        });
    }

    private Response status(String method, QueryStringDecoder uri) {
        if (!List.of("/version", "/health").contains(uri.rawPath())) {
            return Response.error(HttpResponseStatus.NOT_FOUND);
        }
        if (!method.equals("GET")) {
            return Response.allowOnly("GET");
        }
        if (uri.rawPath().equals("/version")) {
            return Response.json(
                    HttpResponseStatus.OK,
                    "{\"etcdserver\":\"%s\",\"etcdcluster\":\"3.5.0\"}"
                            .formatted(MaintenanceService.VERSION));
        }
        Map<String, List<String>> query;
        try {
            query = uri.parameters();
        } catch (IllegalArgumentException _) {
            return Response.error(HttpResponseStatus.BAD_REQUEST);
        }
        String reason = unhealthyReason(query);
        return Response.json(
                reason.isEmpty() ? HttpResponseStatus.OK : HttpResponseStatus.SERVICE_UNAVAILABLE,
                "{\"health\":\"%s\",\"reason\":\"%s\"}".formatted(reason.isEmpty(), reason));
    }

    /** In etcd's order and words; empty if healthy. */
    private String unhealthyReason(Map<String, List<String>> query) {
        if (!store.space().alarms().isEmpty()
                && !query.getOrDefault("exclude", List.of()).contains("NOSPACE")) {
            return "ALARM NOSPACE";
        }
        if (query.getOrDefault("serializable", List.of()).contains("true")) {
            return store.status().fault().isPresent()
                    ? "RANGE ERROR:etcdserver: server stopped"
                    : "";
        }
        if (store.status().leader().isEmpty()) {
            return "RAFT NO LEADER";
        }
        try {
            store.currentRevision();
            return "";
        } catch (StoreException e) {
            LOG.atDebug().setCause(e).log("health check failed");
            return "RANGE ERROR:etcdserver: request timed out";
        }
    }
}
