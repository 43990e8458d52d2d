package io.trireme.apiserver;

import io.trireme.api.GroupResource;

import tools.jackson.databind.node.ObjectNode;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Reads stored objects from this server's watch caches, which is not linearizable. The returned
 * trees are shared and must not be modified.
 */
public interface ObjectReader {
    /**
     * @param namespace empty means every namespace, and is right for cluster-scoped resources
     * @return in key order
     */
    List<ObjectNode> list(GroupResource resource, String namespace);

    /**
     * The objects of a namespace that have a label with this value, in key order. Other objects are
     * not read.
     */
    default List<ObjectNode> labelled(
            GroupResource resource, String namespace, String label, String value) {
        return list(resource, namespace).stream()
                .filter(
                        object ->
                                object.path("metadata")
                                        .path("labels")
                                        .path(label)
                                        .asString("")
                                        .equals(value))
                .toList();
    }

    /** The size of {@link #list}, without reading any object. */
    default int count(GroupResource resource, String namespace) {
        return list(resource, namespace).size();
    }

    /** The first objects of {@link #list}; others are not read. */
    default List<ObjectNode> first(int countMax, GroupResource resource, String namespace) {
        return list(resource, namespace).stream().limit(countMax).toList();
    }

    /**
     * @param namespace empty for cluster-scoped resources
     */
    Optional<ObjectNode> find(GroupResource resource, String namespace, String name);

    /** The resourceVersion of an object, without reading its body. */
    default Optional<String> findVersion(GroupResource resource, String namespace, String name) {
        return find(resource, namespace, name)
                .map(object -> object.at("/metadata/resourceVersion").asString(""));
    }

    /**
     * Calls a listener after each change (or batch of changes) of a resource, until the returned
     * subscription is closed. The listener runs on the cache's thread, so it must only record the
     * call and read the changes later. It is not called for the existing state.
     */
    AutoCloseable onChange(GroupResource resource, Runnable listener);

    /**
     * As {@link #onChange}, for each changed object.
     *
     * @param listener gets {@code namespace/name}, or the name of a cluster-scoped object; empty if
     *     any object may have changed
     */
    default AutoCloseable onObjectChange(
            GroupResource resource, Consumer<Optional<String>> listener) {
        return onChange(resource, () -> listener.accept(Optional.empty()));
    }
}
