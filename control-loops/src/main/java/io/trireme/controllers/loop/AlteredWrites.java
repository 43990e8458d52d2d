package io.trireme.controllers.loop;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.trireme.api.cache.LruMaps;

import java.util.Map;

/**
 * The updates whose result admission has changed. Sending the same content again cannot succeed,
 * and if admission stamps a new value each time, every attempt would cause the next one. One per
 * controller and term; any thread may use it.
 */
public final class AlteredWrites {
    private static final int ENTRIES_MAX = 10_000;

    private record Write(String resourceVersion, Object content) {}

    /** By the object's uid. A write that is evicted is only repeated once more. */
    private final Map<String, Write> writes = LruMaps.atMost(ENTRIES_MAX);

    /**
     * Whether the same content was sent before, and the object is still as that write left it.
     *
     * @param update with the resourceVersion that it is based on
     * @param content the parts of it that the controller decides
     */
    public boolean repeats(HasMetadata update, Object content) {
        ObjectMeta metadata = update.getMetadata();
        return new Write(metadata.getResourceVersion(), content)
                .equals(writes.get(metadata.getUid()));
    }

    /**
     * Records an update.
     *
     * @param sent the content that was sent
     * @param storedAsSent whether the response has that content
     */
    public void record(HasMetadata response, Object sent, boolean storedAsSent) {
        ObjectMeta metadata = response.getMetadata();
        if (storedAsSent) {
            writes.remove(metadata.getUid());
        } else {
            writes.put(metadata.getUid(), new Write(metadata.getResourceVersion(), sent));
        }
    }
}
