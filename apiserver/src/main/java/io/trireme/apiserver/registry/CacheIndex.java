package io.trireme.apiserver.registry;

import io.trireme.api.GroupResource;
import io.trireme.apiserver.ObjectIndex;
import io.trireme.apiserver.registry.cache.CachedObject;
import io.trireme.apiserver.registry.cache.WatchCache;
import io.trireme.apiserver.registry.object.StoredObject;

import tools.jackson.databind.node.ObjectNode;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The index that the watch caches keep. */
record CacheIndex(Map<GroupResource, WatchCache> caches) implements ObjectIndex {
    private record Cached(CachedObject object) implements Entry {
        @Override
        public String namespace() {
            return object.namespace();
        }

        @Override
        public String name() {
            return object.name();
        }

        @Override
        public long revision() {
            return object.revision().value();
        }

        @Override
        public Map<String, String> labels() {
            return object.labels();
        }

        @Override
        public String field(String name) {
            return object.field(name);
        }

        @Override
        public Optional<ObjectNode> findTree() {
            return StoredObject.findTree(object);
        }
    }

    @Override
    public List<Entry> list(GroupResource resource, String namespace) {
        return caches.get(resource).snapshot().namespace(namespace).stream()
                .<Entry>map(Cached::new)
                .toList();
    }

    @Override
    public Optional<Entry> find(GroupResource resource, String namespace, String name) {
        String path = namespace.isEmpty() ? name : namespace + "/" + name;
        return caches.get(resource).find(path).map(Cached::new);
    }
}
