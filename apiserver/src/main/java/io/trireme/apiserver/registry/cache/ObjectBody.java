package io.trireme.apiserver.registry.cache;

import java.util.Optional;

/** The JSON of one version of an object, either on the heap or left in the store. */
public sealed interface ObjectBody permits StoredJson, BodyInStore, BodyWithFallback {
    /** The length of the JSON. */
    int sizeBytes();

    /** The JSON; empty if this version has been replaced or deleted, and then compacted. */
    Optional<StoredJson> find();

    /** The part of the JSON that is on the heap, which always includes the metadata. */
    default Optional<StoredJson> held() {
        return switch (this) {
            case StoredJson json -> Optional.of(json);
            case BodyInStore stored -> stored.metadata();
            case BodyWithFallback _ -> Optional.empty();
        };
    }
}
