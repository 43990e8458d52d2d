package io.trireme.apiserver;

import io.trireme.api.GroupResource;

import tools.jackson.databind.node.ObjectNode;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Reads stored objects from this server's watch caches, which is not linearizable. The returned
 * trees are shared and must not be modified.
 */
public interface ObjectReader {
    /**
     * For resources with few objects; prefer {@link #stream} for the others.
     *
     * @param namespace empty means every namespace, and is right for cluster-scoped resources
     * @return in key order
     */
    List<ObjectNode> list(GroupResource resource, String namespace);

    /**
     * As {@link #list}, but parses each object when the stream reaches it. A tree takes many times
     * the heap that the server reserves for its object, so keep only what you need of it.
     */
    default Stream<ObjectNode> stream(GroupResource resource, String namespace) {
        return list(resource, namespace).stream();
    }

    /** The first objects of {@link #list}; others are not read. */
    default List<ObjectNode> first(int countMax, GroupResource resource, String namespace) {
        return stream(resource, namespace).limit(countMax).toList();
    }

    /** The objects of {@link #list} whose label has this value. Others are not read. */
    default List<ObjectNode> labelled(
            GroupResource resource, String namespace, String label, String value) {
        return labelled(resource, namespace, label, Set.of(value)).toList();
    }

    /** The objects of {@link #stream} whose label has one of these values. Others are not read. */
    default Stream<ObjectNode> labelled(
            GroupResource resource, String namespace, String label, Set<String> values) {
        return stream(resource, namespace)
                .filter(object ->
                        object.at("/metadata/labels")
                                .path(label)
                                .stringValueOpt()
                                .filter(values::contains)
                                .isPresent());
    }

    /** The length of {@link #stream}, without reading any object. */
    default int count(GroupResource resource, String namespace) {
        return (int) stream(resource, namespace).count();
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
