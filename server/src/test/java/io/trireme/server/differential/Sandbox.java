package io.trireme.server.differential;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.codec.Json;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiResponse;

import tools.jackson.databind.JsonNode;

import java.time.Duration;
import java.time.Instant;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/**
 * The objects of one sequence in one cluster: a namespace, and the nodes and volumes whose names
 * begin with its name and a dash.
 *
 * <p>A write returns its status code once the watch has shown its effect. Bodies are JSON with
 * single quotes, and {@code $} stands for the sandbox's name, in the names of objects too.
 */
final class Sandbox {
    static final String RESYNC_LABEL = "resync";

    private static final Duration WATCH_LAG_MAX = Duration.ofMinutes(1);

    private final ApiClient client;
    private final String name;
    private final Map<Kind, Map<String, JsonNode>> objects = new EnumMap<>(Kind.class);
    private final Map<Kind, Long> versions = new EnumMap<>(Kind.class);
    private long events;
    private Bounds extremes = Bounds.of(List.of());

    Sandbox(ApiClient client, String name) {
        this.client = client;
        this.name = name;
        for (var kind : Kind.values()) {
            objects.put(kind, new TreeMap<>());
        }
    }

    String name() {
        return name;
    }

    synchronized void observe(Kind kind, JsonNode object, boolean deleted) {
        objects.get(kind).compute(Fields.name(object), (_, _) -> deleted ? null : object);
        versions.put(kind, version(object));
        events++;
        if (kind == Kind.POD) {
            extremes = extremes.widen(Bounds.of(all(Kind.POD)));
        }
        notifyAll();
    }

    synchronized List<JsonNode> all(Kind kind) {
        return List.copyOf(objects.get(kind).values());
    }

    /** The number of changes so far. */
    synchronized long events() {
        return events;
    }

    /** Returns the extremes of the pod counts since the last call. */
    synchronized Bounds takeExtremes() {
        var taken = extremes;
        extremes = Bounds.of(all(Kind.POD));
        return taken;
    }

    int create(Kind kind, String body) throws InterruptedException {
        var response = call("POST", kind.path(name), body);
        if (response.success()) {
            awaitVersion(kind, Json.parse(response.body()));
        }
        return response.status();
    }

    /**
     * Sends a merge patch.
     *
     * @param object a name, perhaps with a subresource
     */
    int patch(Kind kind, String object, String body) throws InterruptedException {
        var response = call("PATCH", kind.path(name) + "/" + object, body);
        if (response.success()) {
            awaitVersion(kind, Json.parse(response.body()));
        }
        return response.status();
    }

    int delete(Kind kind, String object, String options) throws InterruptedException {
        int status = call("DELETE", kind.path(name) + "/" + object, options).status();
        awaitCurrent(kind, object.replace("$", name));
        return status;
    }

    int evict(String pod) throws InterruptedException {
        String body =
                "{'apiVersion':'policy/v1','kind':'Eviction','metadata':{'name':'" + pod + "'}}";
        String path = Kind.POD.path(name) + "/" + pod + "/eviction";
        int status = call("POST", path, body).status();
        awaitCurrent(Kind.POD, pod);
        return status;
    }

    /** Changes a label of each owner and budget, so that its controller syncs it again. */
    void resync() throws InterruptedException {
        String patch = "{'metadata':{'labels':{'%s':'%d'}}}".formatted(RESYNC_LABEL, events());
        for (var kind : Kind.RECONCILED) {
            for (var object : all(kind)) {
                patch(kind, Fields.name(object), patch);
            }
        }
    }

    /** Sends a request without waiting for the watch. A malformed one is a fault of the test. */
    ApiResponse call(String method, String path, String body) throws InterruptedException {
        String type = method.equals("PATCH") ? "application/merge-patch+json" : "application/json";
        var response =
                client.call(
                        new ApiCall(
                                method,
                                path.replace("$", name),
                                new TreeMap<>(Map.of("content-type", type)),
                                body.replace('\'', '"').replace("$", name).getBytes(UTF_8)));
        if (response.status() == 400 || response.status() == 403) {
            throw new IllegalStateException(path + " " + body + new String(response.body(), UTF_8));
        }
        return response;
    }

    private void awaitCurrent(Kind kind, String object) throws InterruptedException {
        var known = all(kind).stream().filter(one -> Fields.name(one).equals(object)).toList();
        var response = call("GET", kind.path(name) + "/" + object, "");
        if (response.success()) {
            awaitVersion(kind, Json.parse(response.body()));
        } else {
            await(() -> known.stream().noneMatch(objects.get(kind)::containsValue));
        }
    }

    private void awaitVersion(Kind kind, JsonNode object) throws InterruptedException {
        await(() -> versions.getOrDefault(kind, 0L) >= version(object));
    }

    private synchronized void await(BooleanSupplier seen) throws InterruptedException {
        var deadline = Instant.now().plus(WATCH_LAG_MAX);
        while (!seen.getAsBoolean()) {
            if (Instant.now().isAfter(deadline)) {
                throw new IllegalStateException("no watch shows a write to " + name);
            }
            wait(1_000);
        }
    }

    private static long version(JsonNode object) {
        return object.at("/metadata/resourceVersion").asLong();
    }
}
