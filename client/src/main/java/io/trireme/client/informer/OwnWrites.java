package io.trireme.client.informer;

import static java.util.Objects.requireNonNull;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.trireme.client.ObjectKey;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * A controller's writes that one cache may not show yet, by the key of the object being reconciled.
 * A controller plans only for objects that {@link #findSettled} returns. Planning from a cache that
 * lacks its own writes would, for example, create the same missing pod twice. Thread-safe.
 *
 * <p>Entries never expire, whereas client-go's expectations do after five minutes. A cache that is
 * disconnected for long misses more changes, and receives them all in order once it reconnects.
 */
public final class OwnWrites<T extends HasMetadata> {
    private record Deletion(ObjectKey key, String uid) {}

    private static final class Pending {
        private long revision;
        private final Set<Deletion> deletions = new HashSet<>();
        private boolean inDoubt;
    }

    private final Informer<T> cache;
    private final Map<ObjectKey, Pending> pendingByKey = new HashMap<>();

    /**
     * @param cache the cache of the written objects, which determines when a write is visible
     */
    public OwnWrites(Informer<T> cache) {
        this.cache = requireNonNull(cache, "cache");
    }

    /** Records a create, update or patch, given the object in the server's response. */
    public synchronized void wrote(ObjectKey key, T answer) {
        var pending = pending(key);
        long revision = Long.parseLong(answer.getMetadata().getResourceVersion());
        pending.revision = Math.max(pending.revision, revision);
    }

    /** Records a deletion that the server accepted. */
    public synchronized void deleted(ObjectKey key, T object) {
        pending(key)
                .deletions
                .add(new Deletion(ObjectKey.of(object), object.getMetadata().getUid()));
    }

    /**
     * Records a write with an unknown outcome. The key is not settled until {@link #resolve}
     * determines the revision that the cache must reach.
     */
    public synchronized void outcomeUnknown(ObjectKey key) {
        pending(key).inDoubt = true;
    }

    /** Returns true between {@link #outcomeUnknown} and {@link #resolve}. */
    public synchronized boolean inDoubt(ObjectKey key) {
        var pending = pendingByKey.get(key);
        return pending != null && pending.inDoubt;
    }

    /**
     * Resolves unknown outcomes with the result of an uncached read.
     *
     * @param found all objects that those writes may have left
     */
    public synchronized void resolve(ObjectKey key, Collection<T> found) {
        pending(key).inDoubt = false;
        found.forEach(object -> wrote(key, object));
    }

    private Pending pending(ObjectKey key) {
        return pendingByKey.computeIfAbsent(key, _ -> new Pending());
    }

    /**
     * Returns the key's own object once the cache shows all writes made for it. The result is empty
     * while a write is missing or if the object is deleted. An object read before the cache settled
     * may be older than the last write, so do not act on it.
     */
    public Optional<T> findSettled(ObjectKey key) {
        return settled(key) ? cache.find(key) : Optional.empty();
    }

    /**
     * Returns whether the cache shows all writes made for a key: it has reached their revision, and
     * deleted objects are absent or terminating. Use this for a cache of objects other than the
     * key's own, and read them after the call.
     */
    public synchronized boolean settled(ObjectKey key) {
        var pending = pendingByKey.get(key);
        if (pending == null) {
            return true;
        }
        pending.deletions.removeIf(this::shows);
        if (!pending.inDoubt && reached(pending.revision) && pending.deletions.isEmpty()) {
            pendingByKey.remove(key);
            return true;
        }
        return false;
    }

    /** Forgets a key whose object is deleted. */
    public synchronized void forget(ObjectKey key) {
        pendingByKey.remove(key);
    }

    private boolean reached(long revision) {
        String reached = cache.lastResourceVersion();
        return revision == 0 || (!reached.isEmpty() && Long.parseLong(reached) >= revision);
    }

    private boolean shows(Deletion deletion) {
        var cached = cache.find(deletion.key());
        return cached.isEmpty()
                || !Objects.equals(cached.get().getMetadata().getUid(), deletion.uid())
                || cached.get().getMetadata().getDeletionTimestamp() != null;
    }
}
