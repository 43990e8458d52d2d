package io.trireme.controllers.workload;

import java.util.AbstractList;
import java.util.List;
import java.util.function.Function;

/**
 * An unmodifiable list that builds an element on each access. Plans list the pods to create this
 * way: a template may be megabytes, and a quota often rejects the first copy of hundreds.
 */
public final class LazyList<K, T> extends AbstractList<T> {
    private final List<K> keys;
    private final Function<K, T> build;

    private LazyList(List<K> keys, Function<K, T> build) {
        this.keys = List.copyOf(keys);
        this.build = build;
    }

    /**
     * @param build must be pure
     */
    public static <K, T> List<T> of(List<K> keys, Function<K, T> build) {
        return new LazyList<>(keys, build);
    }

    @Override
    public T get(int index) {
        return build.apply(keys.get(index));
    }

    @Override
    public int size() {
        return keys.size();
    }
}
