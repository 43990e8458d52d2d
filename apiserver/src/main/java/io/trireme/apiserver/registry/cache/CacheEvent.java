package io.trireme.apiserver.registry.cache;

import io.trireme.store.Revision;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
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

    /** Guarded by this. */
    private final Map<Object, byte[]> encodings = new HashMap<>();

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
     * The event's bytes in a form.
     *
     * @param form equal for watchers that get equal bytes
     */
    public byte[] encoded(Object form, Supplier<byte[]> encoder) {
        byte[] made;
        synchronized (this) {
            byte[] known = encodings.get(form);
            if (known != null) {
                return known;
            }
            made = encoder.get();
            encodings.put(form, made);
        }
        budget.add(this, form, made.length);
        return made;
    }

    /**
     * As {@link #encoded}, but of several events, of which this is the last. It is made of their
     * own encodings, so not under a lock: watchers that come at the same moment may make it each.
     */
    public byte[] encodedUpToHere(Object form, Supplier<byte[]> encoder) {
        synchronized (this) {
            byte[] known = encodings.get(form);
            if (known != null) {
                return known;
            }
        }
        byte[] made = encoder.get();
        synchronized (this) {
            byte[] known = encodings.putIfAbsent(form, made);
            if (known != null) {
                return known;
            }
        }
        budget.add(this, form, made.length);
        return made;
    }

    synchronized void forget(Object form) {
        encodings.remove(form);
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
