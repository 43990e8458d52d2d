package io.trireme.apiserver.registry.cache;

/**
 * Which of a resource's objects a reader may be interested in, as far as the cache can tell them
 * apart without looking at each.
 */
public sealed interface Scope {
    Scope ALL = new All();

    /** Every object. */
    record All() implements Scope {}

    /** The objects of a namespace. */
    record Namespace(String name) implements Scope {}

    /**
     * The objects with a value of the cache's {@linkplain ObjectIndexer#groupField group field}.
     *
     * @param namespace empty for those of all namespaces
     */
    record Group(String value, String namespace) implements Scope {}

    /**
     * The objects of all namespaces with a value of a selectable field. Only they wake a watcher,
     * but there is no index, so a snapshot returns all objects.
     */
    record Field(String name, String value) implements Scope {}

    /** The object of a path, whether it is there or not. */
    record One(String path) implements Scope {}

    /** The objects of a namespace, or all if it is empty. */
    static Scope namespace(String name) {
        return name.isEmpty() ? ALL : new Namespace(name);
    }
}
