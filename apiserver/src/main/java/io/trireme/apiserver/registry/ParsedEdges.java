package io.trireme.apiserver.registry;

import io.trireme.api.codec.Json;
import io.trireme.apiserver.authorization.References.Reference;
import io.trireme.apiserver.registry.cache.CachedObject;
import io.trireme.apiserver.registry.cache.ObjectBody;

import tools.jackson.databind.JsonNode;

import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.function.Function;

/**
 * The references of cached objects, parsed once per version. An entry is collected with its
 * version. The pods of one template share one set, so a pod costs one map entry.
 */
final class ParsedEdges {
    private final Function<JsonNode, Set<Reference>> parser;

    // Guarded by this.
    private final Map<ObjectBody, Set<Reference>> byVersion = new WeakHashMap<>();
    private final Map<Set<Reference>, WeakReference<Set<Reference>>> distinct = new WeakHashMap<>();

    ParsedEdges(Function<JsonNode, Set<Reference>> parser) {
        this.parser = parser;
    }

    /** Empty for a version that was replaced and compacted before it was parsed. */
    Set<Reference> of(CachedObject object) {
        var body = object.body();
        synchronized (this) {
            var known = byVersion.get(body);
            if (known != null) {
                return known;
            }
        }
        return body.find()
                .map(json -> remember(body, parser.apply(Json.parse(json.bytes()))))
                .orElse(Set.of());
    }

    private synchronized Set<Reference> remember(ObjectBody body, Set<Reference> edges) {
        var entry = distinct.get(edges);
        var shared = entry == null ? null : entry.get();
        if (shared == null) {
            shared = edges;
            distinct.put(edges, new WeakReference<>(edges));
        }
        byVersion.put(body, shared);
        return shared;
    }
}
