package io.trireme.scheduler.plugins.volumebinding;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.trireme.client.ObjectKey;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Changes to cached objects that are not yet written. A change hides the cached version that it is
 * based on, and no later one. Any thread may call it.
 */
final class AssumeCache<T extends HasMetadata> {
    private final Map<ObjectKey, T> assumed = new ConcurrentHashMap<>();

    void assume(T changed) {
        assumed.put(ObjectKey.of(changed), changed);
    }

    void forget(T changed) {
        assumed.remove(ObjectKey.of(changed), changed);
    }

    T latest(T cached) {
        T changed = assumed.get(ObjectKey.of(cached));
        return changed != null && version(changed).equals(version(cached)) ? changed : cached;
    }

    private static String version(HasMetadata object) {
        return object.getMetadata().getResourceVersion();
    }
}
