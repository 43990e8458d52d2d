package io.trireme.apiserver.registry.cache;

import java.util.Optional;
import java.util.function.Supplier;

/** A body in the store, and what stands for it once it is compacted. */
public record BodyWithFallback(BodyInStore stored, Supplier<StoredJson> fallback)
        implements ObjectBody {
    @Override
    public int sizeBytes() {
        return stored.sizeBytes();
    }

    @Override
    public Optional<StoredJson> find() {
        return Optional.of(stored.find().orElseGet(fallback));
    }
}
