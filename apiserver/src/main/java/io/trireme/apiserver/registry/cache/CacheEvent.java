package io.trireme.apiserver.registry.cache;

import io.trireme.store.Revision;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * One change of one object. It is encoded once per form for all watchers that ask for that form
 * while the cache has room for it ({@link Encodings}).
 */
public final class CacheEvent {
    /** What happened to the object, as a watcher of everything sees it. */
    public enum Type {
        ADDED,
        MODIFIED,
        DELETED
    }

    private final Type type;
    private final CachedObject object;
    private final Optional<CachedObject> previous;
    private final Revision revision;
    private final Encodings budget;

    private final Map<Object, byte[]> encodings = new ConcurrentHashMap<>();

    CacheEvent(
            Type type,
            CachedObject object,
            Optional<CachedObject> previous,
            Revision revision,
            Encodings budget) {
        this.type = type;
        this.object = object;
        this.previous = previous;
        this.revision = revision;
        this.budget = budget;
    }

    public Type type() {
        return type;
    }

    /** The object after the change; for a deletion, as it last was. */
    public CachedObject object() {
        return object;
    }

    /** The object before the change; empty for an added one. */
    public Optional<CachedObject> previous() {
        return previous;
    }

    public Revision revision() {
        return revision;
    }

    /**
     * The event's bytes in a form that is costly to make. Callers wait for each other, so that the
     * encoder, which may read the store or call a webhook, runs once.
     *
     * @param form equal for watchers that get equal bytes
     */
    public synchronized byte[] encoded(Object form, Supplier<byte[]> encoder) {
        return encodedWithoutWaiting(form, encoder);
    }

    /** As {@link #encoded}, but callers that come at the same moment may each run the encoder. */
    public byte[] encodedWithoutWaiting(Object form, Supplier<byte[]> encoder) {
        byte[] known = encodings.get(form);
        if (known != null) {
            return known;
        }
        byte[] made = encoder.get();
        if (made.length == 0) {
            // Most events mean nothing to a selective watch, and there is nothing to share.
            return made;
        }
        known = encodings.putIfAbsent(form, made);
        if (known != null) {
            return known;
        }
        budget.add(this, form, made.length);
        return made;
    }

    void forget(Object form) {
        encodings.remove(form);
    }

    /** Whether both versions can be encoded without reading the store. */
    public boolean isOnHeap() {
        return object.body() instanceof StoredJson
                && previous.map(before -> before.body() instanceof StoredJson).orElse(true);
    }

    /** The size of the larger one of the two versions. */
    public int bodyBytes() {
        return Math.max(
                object.body().sizeBytes(),
                previous.map(before -> before.body().sizeBytes()).orElse(0));
    }

    int sizeBytes() {
        return Math.max(
                object.retainedBytes(), previous.map(CachedObject::retainedBytes).orElse(0));
    }
}
