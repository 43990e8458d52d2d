package io.trireme.apiserver.registry.read;

import io.trireme.apiserver.registry.cache.CachedObject;
import io.trireme.apiserver.registry.object.StoredObject;

import java.util.AbstractList;
import java.util.List;

/** A view of cached objects as stored ones, so that a long list holds one reference for each. */
final class CachedObjects extends AbstractList<StoredObject> {
    private final List<CachedObject> objects;

    CachedObjects(List<CachedObject> objects) {
        this.objects = objects;
    }

    @Override
    public StoredObject get(int index) {
        return StoredObject.of(objects.get(index));
    }

    @Override
    public int size() {
        return objects.size();
    }
}
