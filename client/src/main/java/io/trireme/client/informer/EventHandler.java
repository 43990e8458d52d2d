package io.trireme.client.informer;

import io.fabric8.kubernetes.api.model.HasMetadata;

import java.util.function.Consumer;

/**
 * A callback for changes, called after the cache is updated. All calls to one handler come from one
 * thread, in order. A handler that blocks delays the other handlers of its informer, so it should
 * only add keys to a {@code WorkQueue}. If it throws, the exception is logged and the handler still
 * gets the next change. The objects are shared and must not be modified.
 */
public interface EventHandler<T extends HasMetadata> {
    void added(T object);

    void updated(T before, T after);

    /** Receives the last known state, which may be stale after a broken watch. */
    void deleted(T object);

    /** A handler that passes every object to an action, and both versions of an updated one. */
    static <T extends HasMetadata> EventHandler<T> onChange(Consumer<T> action) {
        return new EventHandler<>() {
            @Override
            public void added(T object) {
                action.accept(object);
            }

            @Override
            public void updated(T before, T after) {
                action.accept(before);
                action.accept(after);
            }

            @Override
            public void deleted(T object) {
                action.accept(object);
            }
        };
    }
}
