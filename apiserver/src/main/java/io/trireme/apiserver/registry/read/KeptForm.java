package io.trireme.apiserver.registry.read;

import io.trireme.api.resource.ResourceDefinition;
import io.trireme.apiserver.registry.object.Resource;
import io.trireme.apiserver.registry.object.StoredObject;
import io.trireme.apiserver.registry.object.Undecryptable;

import java.util.function.Function;

/**
 * How the objects of one resource are encoded, where that is costly and therefore kept: in a Table
 * the row in JSON, else the object in protobuf.
 */
record KeptForm(ReplyForm.Shape shape, ResourceDefinition definition) {
    /**
     * A stored object's encoding, shared by all reads until the object changes. That of a
     * placeholder is not shared, because the same revision decrypts once its key is back.
     *
     * @param encoder depends only on the object, the shape and the definition
     */
    static byte[] of(
            Resource resource,
            ReplyForm.Shape shape,
            StoredObject object,
            Function<StoredObject, byte[]> encoder) {
        if (object.path().isEmpty()) {
            return encoder.apply(object);
        }
        var form = new KeptForm(shape, resource.definition());
        var encodings = resource.cache().memory().encodings();
        var cached = encodings.find(form, object.path(), object.revision());
        if (cached.isPresent()) {
            return cached.get();
        }
        var json = object.json();
        byte[] encoded = encoder.apply(new StoredObject(json, object.revision()));
        if (!Undecryptable.isPlaceholder(json)) {
            encodings.put(form, object.path(), object.revision(), encoded);
        }
        return encoded;
    }

    /** A definition is large, and another one when it has changed. */
    @Override
    @SuppressWarnings("ReferenceEquality")
    public boolean equals(Object other) {
        return other instanceof KeptForm(var otherShape, var otherDefinition)
                && shape == otherShape
                && definition == otherDefinition;
    }

    @Override
    public int hashCode() {
        return 31 * System.identityHashCode(definition) + shape.hashCode();
    }
}
