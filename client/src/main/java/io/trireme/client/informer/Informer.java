package io.trireme.client.informer;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.trireme.client.ObjectKey;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * A local cache of all objects of a kind, or of those that match a selector, kept current by a
 * watch. Any thread may read it. The objects are shared by all readers: copy one before you modify
 * it.
 */
public interface Informer<T extends HasMetadata> {
    Optional<T> find(ObjectKey key);

    /** Returns all objects, ordered by key. */
    List<T> list();

    /**
     * Returns a namespace's objects, ordered by name. The empty namespace holds cluster-scoped
     * objects.
     */
    List<T> listNamespace(String namespace);

    /** Returns whether the cache has no object in a namespace. */
    default boolean isEmpty(String namespace) {
        return listNamespace(namespace).isEmpty();
    }

    /**
     * Returns the objects with an index value, ordered by key.
     *
     * @throws IllegalArgumentException if the index does not exist
     */
    List<T> byIndex(String index, String value);

    /**
     * Adds an index. An existing index of that name is kept, so all users of a shared informer must
     * use a name for the same function.
     */
    void addIndex(String index, Function<T, List<String>> values);

    /** Adds a handler. It first receives each cached object as an add. */
    void addHandler(EventHandler<T> handler);

    /** Returns whether the initial state is cached and has been delivered to the handlers. */
    boolean hasSynced();

    /** Returns the resourceVersion that the cache has reached; empty before the first list. */
    String lastResourceVersion();

    /**
     * Waits until the cache has reached a revision, such as that of the caller's last write.
     *
     * @return false on a timeout
     */
    boolean awaitRevision(String resourceVersion, Duration limit) throws InterruptedException;
}
