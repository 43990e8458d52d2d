package io.trireme.apiserver.registry.cache;

import java.util.Optional;

/** The JSON of one version of an object, either on the heap or left in the store. */
public sealed interface ObjectBody permits StoredJson, BodyInStore, BodyWithFallback {
    /** The length of the JSON. */
    int sizeBytes();

    /** The JSON; empty if this version has been replaced or deleted, and then compacted. */
    Optional<StoredJson> find();
}
