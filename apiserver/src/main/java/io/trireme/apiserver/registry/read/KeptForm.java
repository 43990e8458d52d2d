package io.trireme.apiserver.registry.read;

import io.trireme.api.resource.ResourceDefinition;
import io.trireme.apiserver.registry.object.Resource;
import io.trireme.apiserver.registry.object.StoredObject;

import java.util.function.Supplier;

/**
 * How the objects of one resource are encoded, where that is costly and therefore kept: in a Table
 * the row in JSON, else the object in protobuf.
 */
record KeptForm(ReplyForm.Shape shape, ResourceDefinition definition) {
    /**
     * A stored object's bytes, made once for all who ask before its next change.
     *
     * @param encoder makes them of nothing but the object, the shape and the definition
     */
    static byte[] of(
            Resource resource,
            ReplyForm.Shape shape,
            StoredObject object,
            Supplier<byte[]> encoder) {
        if (object.path().isEmpty()) {
            return encoder.get();
        }
        var form = new KeptForm(shape, resource.definition());
        return resource.cache()
                .memory()
                .encodings()
                .of(form, object.path(), object.revision(), encoder);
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
