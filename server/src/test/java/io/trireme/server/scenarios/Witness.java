package io.trireme.server.scenarios;

import io.trireme.api.codec.Json;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiStream;

import tools.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Watches some kinds in all namespaces, a thread each, and keeps every state of every object. */
final class Witness implements AutoCloseable {
    /**
     * A state of an object.
     *
     * @param type ADDED, MODIFIED or DELETED
     */
    record Sight(String type, JsonNode object) {
        String name() {
            return object.at("/metadata/name").asString("");
        }

        String namespace() {
            return object.at("/metadata/namespace").asString("");
        }

        String uid() {
            return object.at("/metadata/uid").asString("");
        }
    }

    private final SortedMap<String, List<Sight>> sights = new TreeMap<>();
    private final List<ApiStream> streams = new ArrayList<>();

    /** Returns when all watches are open; what was there before is seen as ADDED. */
    static Witness open(ApiClient client, Collection<String> kinds) throws InterruptedException {
        var witness = new Witness();
        for (String kind : kinds) {
            witness.sights.put(kind, new ArrayList<>());
        }
        for (String kind : kinds) {
            var stream = client.stream(ApiCall.get(KindPaths.collection(kind, "") + "?watch=true"));
            if (stream.status() != 200) {
                throw new IllegalStateException("a watch of " + kind + ": " + stream.status());
            }
            witness.streams.add(stream);
            Thread.ofVirtual().name("witness-" + kind).start(() -> witness.read(kind, stream));
        }
        return witness;
    }

    private void read(String kind, ApiStream stream) {
        try {
            for (var line = stream.nextLine(); line.isPresent(); line = stream.nextLine()) {
                var event = Json.parse(line.get());
                var sight = new Sight(event.path("type").asString(), event.path("object"));
                synchronized (sights) {
                    sights.get(kind).add(sight);
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** All that was seen of a kind until now, in order. */
    List<Sight> of(String kind) {
        synchronized (sights) {
            return List.copyOf(sights.getOrDefault(kind, List.of()));
        }
    }

    /** The objects of a kind that are there, in the order in which they came. */
    List<Sight> present(String kind) {
        var present = new java.util.LinkedHashMap<String, Sight>();
        for (var sight : of(kind)) {
            if (sight.type().equals("DELETED")) {
                present.remove(sight.uid());
            } else {
                present.put(sight.uid(), sight);
            }
        }
        return List.copyOf(present.values());
    }

    @Override
    public void close() {
        streams.forEach(ApiStream::close);
    }
}
