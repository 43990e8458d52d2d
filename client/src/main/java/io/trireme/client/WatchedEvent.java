package io.trireme.client;

import static java.util.Objects.requireNonNull;

import io.fabric8.kubernetes.api.model.HasMetadata;

/**
 * One event of a watch.
 *
 * @param object the new state; for a deletion, the last state; for a bookmark, only the
 *     resourceVersion and annotations are meaningful
 */
public record WatchedEvent<T extends HasMetadata>(Kind kind, T object) {
    /** The event type. */
    public enum Kind {
        ADDED,
        MODIFIED,
        DELETED,
        BOOKMARK
    }

    public WatchedEvent {
        requireNonNull(kind, "kind");
        requireNonNull(object, "object");
    }
}
