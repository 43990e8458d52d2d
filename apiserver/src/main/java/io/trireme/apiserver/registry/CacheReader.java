package io.trireme.apiserver.registry;

import io.trireme.api.GroupResource;
import io.trireme.apiserver.ObjectReader;
import io.trireme.apiserver.registry.cache.CachedObject;
import io.trireme.apiserver.registry.cache.WatchCache;
import io.trireme.apiserver.registry.object.StoredObject;

import tools.jackson.databind.node.ObjectNode;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Reads trees out of the caches. */
record CacheReader(Map<GroupResource, WatchCache> caches, ParsedObjects parsed)
        implements ObjectReader {
    /** Admission reads these for every pod, and authentication for every ServiceAccount token. */
    private static final Set<GroupResource> OFTEN_READ =
            Set.of(new GroupResource("", "namespaces"), new GroupResource("", "serviceaccounts"));

    @Override
    public List<ObjectNode> list(GroupResource resource, String namespace) {
        return stream(resource, namespace).toList();
    }

    @Override
    public Stream<ObjectNode> stream(GroupResource resource, String namespace) {
        return trees(cache(resource).snapshot().namespace(namespace).stream());
    }

    @Override
    public int count(GroupResource resource, String namespace) {
        return cache(resource).snapshot().namespace(namespace).size();
    }

    @Override
    public Stream<ObjectNode> labelled(
            GroupResource resource, String namespace, String label, Set<String> values) {
        return trees(
                cache(resource).snapshot().namespace(namespace).stream()
                        .filter(object ->
                                object.labels().containsKey(label)
                                        && values.contains(object.labels().get(label))));
    }

    private static Stream<ObjectNode> trees(Stream<CachedObject> objects) {
        return objects.map(StoredObject::findTree).flatMap(Optional::stream);
    }

    @Override
    public Optional<ObjectNode> find(GroupResource resource, String namespace, String name) {
        return cache(resource)
                .find(path(namespace, name))
                .flatMap(OFTEN_READ.contains(resource) ? parsed::findTree : StoredObject::findTree);
    }

    @Override
    public Optional<String> findVersion(GroupResource resource, String namespace, String name) {
        return cache(resource)
                .find(path(namespace, name))
                .map(object -> Long.toString(object.revision().value()));
    }

    private static String path(String namespace, String name) {
        return namespace.isEmpty() ? name : namespace + "/" + name;
    }

    @Override
    public AutoCloseable onChange(GroupResource resource, Runnable listener) {
        return cache(resource).onChange(listener);
    }

    @Override
    public AutoCloseable onObjectChange(
            GroupResource resource, Consumer<Optional<String>> listener) {
        return cache(resource).onObjectChange(listener);
    }

    private WatchCache cache(GroupResource resource) {
        var cache = caches.get(resource);
        if (cache == null) {
            throw new IllegalArgumentException("no resource " + resource + " is stored");
        }
        return cache;
    }
}
