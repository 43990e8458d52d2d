package io.trireme.apiserver.registry.cache;

import io.trireme.store.Bytes;
import io.trireme.store.KeyValue;
import io.trireme.store.Revision;

import java.util.Optional;

/**
 * A reference to JSON that is read from this server's store when it is needed.
 *
 * @param metadata the object without the fields after its metadata, if that is on the heap
 */
public record BodyInStore(
        BodyReader reader,
        Bytes key,
        Revision revision,
        int sizeBytes,
        Optional<StoredJson> metadata)
        implements ObjectBody {
    BodyInStore withMetadata(StoredJson held) {
        return new BodyInStore(reader, key, revision, sizeBytes, Optional.of(held));
    }

    @Override
    public Optional<StoredJson> find() {
        return reader.find(key, revision);
    }

    /** The newest version of the object in this server's store; empty if it is deleted. */
    public Optional<KeyValue> findNewest() {
        return reader.findAt(key, Revision.ZERO);
    }
}
