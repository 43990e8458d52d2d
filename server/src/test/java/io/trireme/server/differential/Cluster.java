package io.trireme.server.differential;

import io.trireme.api.codec.Json;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiUnreachableException;

import tools.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** One of the two clusters. It watches each kind once, and passes the events to the sandboxes. */
final class Cluster implements AutoCloseable {
    private final ApiClient client;
    private final Map<String, Sandbox> sandboxes = new ConcurrentHashMap<>();
    private final List<Thread> watches = new ArrayList<>();

    private Cluster(ApiClient client) {
        this.client = client;
    }

    static Cluster open(ApiClient administrator) throws InterruptedException {
        var cluster = new Cluster(administrator);
        for (var kind : Kind.values()) {
            var list = Json.parse(administrator.send(ApiCall.get(kind.path())));
            String version = Fields.text(list, "/metadata/resourceVersion");
            cluster.watches.add(
                    Thread.ofPlatform()
                            .daemon()
                            .name("watch-" + kind)
                            .start(() -> cluster.watch(kind, version)));
        }
        return cluster;
    }

    /** Returns a sandbox that receives events until it is {@link #remove removed}. */
    Sandbox add(String name) {
        return sandboxes.computeIfAbsent(name, _ -> new Sandbox(client, name));
    }

    void remove(String name) {
        sandboxes.remove(name);
    }

    /** If a watch fails, the sandboxes fail too, because they wait to see their own writes. */
    private void watch(Kind kind, String from) {
        String version = from;
        try {
            while (true) {
                String query = "?watch=true&allowWatchBookmarks=true&resourceVersion=" + version;
                try (var events = client.stream(ApiCall.get(kind.path() + query))) {
                    for (var line = events.nextLine(); line.isPresent(); line = events.nextLine()) {
                        var event = Json.parse(line.get());
                        dispatch(kind, event);
                        version = event.at("/object/metadata/resourceVersion").asString();
                    }
                }
            }
        } catch (InterruptedException _) {
            // The cluster was closed.
        } catch (ApiUnreachableException e) {
            if (!Thread.currentThread().isInterrupted()) {
                throw e;
            }
        }
    }

    private void dispatch(Kind kind, JsonNode event) {
        String type = event.path("type").asString("ERROR");
        if (type.equals("ERROR")) {
            throw new IllegalStateException("the watch of " + kind + " failed: " + event);
        }
        var metadata = event.at("/object/metadata");
        String owner = metadata.path(kind.namespaced() ? "namespace" : "name").asString("");
        var sandbox = sandboxes.get(owner.split("-", -1)[0]);
        if (sandbox != null) {
            sandbox.observe(kind, event.path("object"), type.equals("DELETED"));
        }
    }

    @Override
    public void close() {
        watches.forEach(Thread::interrupt);
    }
}
