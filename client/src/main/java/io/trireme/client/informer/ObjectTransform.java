package io.trireme.client.informer;

import static java.util.Objects.requireNonNull;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.trireme.client.json.SharedParts;

import java.util.function.Consumer;

/**
 * What becomes of each object before an informer keeps it: it loses what nobody reads, and then
 * shares what it has in common with others. Used by the reflector's thread only.
 */
final class ObjectTransform<T extends HasMetadata> {
    private final Consumer<T> drop;
    private final SharedParts parts = new SharedParts();

    /**
     * @param drop takes out what nobody reads
     */
    ObjectTransform(Consumer<T> drop) {
        this.drop = requireNonNull(drop, "drop");
    }

    void take(T object) {
        drop.accept(object);
        parts.shareIn(object);
    }
}
