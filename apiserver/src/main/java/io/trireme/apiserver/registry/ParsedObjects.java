package io.trireme.apiserver.registry;

import io.trireme.apiserver.registry.cache.CachedObject;
import io.trireme.apiserver.registry.object.StoredObject;

import tools.jackson.databind.node.ObjectNode;

import java.util.Optional;
import java.util.concurrent.atomic.AtomicReferenceArray;

/** A bounded cache of the trees of small objects. */
final class ParsedObjects {
    private static final int SLOTS = 64;
    private static final int BYTES_MAX = 4 << 10;

    private record Parsed(CachedObject object, ObjectNode tree) {}

    private final AtomicReferenceArray<Parsed> slots = new AtomicReferenceArray<>(SLOTS);

    /** The caller must not modify the tree. */
    @SuppressWarnings("ReferenceEquality") // Every change creates a new CachedObject.
    Optional<ObjectNode> findTree(CachedObject object) {
        if (object.body().sizeBytes() > BYTES_MAX) {
            return StoredObject.findTree(object);
        }
        int slot = Math.floorMod(object.path().hashCode(), SLOTS);
        Parsed known = slots.get(slot);
        if (known != null && known.object() == object) {
            return Optional.of(known.tree());
        }
        var tree = StoredObject.findTree(object);
        tree.ifPresent(found -> slots.set(slot, new Parsed(object, found)));
        return tree;
    }
}
