package io.trireme.apiserver.registry.cache;

import io.trireme.store.KeyValue;
import io.trireme.store.Store;

import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/**
 * The heap budgets that all watch caches of a server share. The feed's thread updates the totals;
 * any thread may read them.
 *
 * <p>Bodies, events and encodings are optional: when their budget is used up they are dropped or
 * read from the store. The {@linkplain CachedObject#costBytes cost} of the objects cannot be
 * dropped, so writes are rejected when it reaches {@link #costBytesMax}.
 */
public final class CacheMemory {
    /** A larger body always stays in the store. Pods and nodes are usually smaller. */
    static final int HELD_BODY_BYTES_MAX = 16 << 10;

    private static final int HELD_METADATA_BYTES_MAX = 2 << 10;

    private final long heapBytes;
    private final Encodings encodings;
    private final BodyReader bodies;
    private final ByteBudget changes;

    private volatile long costBytes;

    /** The feed's thread only. */
    private long heldBodyBytes;

    /**
     * @param heapBytes the heap of which each budget is a fixed share
     */
    public CacheMemory(Store store, long heapBytes) {
        this.heapBytes = heapBytes;
        encodings = new Encodings(heapBytes / 8);
        bodies = new BodyReader(store, heapBytes / 32);
        changes = new ByteBudget(heapBytes / 8, Duration.ofSeconds(30));
    }

    public Encodings encodings() {
        return encodings;
    }

    public BodyReader bodies() {
        return bodies;
    }

    /** The budget for large objects while they are updated or deleted. */
    public ByteBudget changes() {
        return changes;
    }

    /** The cost of all stored objects. */
    public long costBytes() {
        return costBytes;
    }

    /** The factor of a resource's history: one for each 4 GiB of the heap. */
    int historyScale() {
        return Math.max(1, (int) (heapBytes >> 32));
    }

    public long costBytesMax() {
        return heapBytes / 5 * 2;
    }

    /**
     * The object as a cache keeps it: with its body if that is small and fits the budget. Of a
     * large body it keeps the metadata, which every server's garbage collector reads.
     */
    CachedObject retained(CachedObject object, KeyValue entry) {
        int size = object.body().sizeBytes();
        if (size <= HELD_BODY_BYTES_MAX) {
            return reserve(size) ? object : object.withBody(bodies.reference(entry));
        }
        var stored = bodies.reference(entry);
        var metadata =
                object.body().held().flatMap(json -> json.findMetadata(HELD_METADATA_BYTES_MAX));
        return object.withBody(
                metadata.isPresent() && reserve(metadata.get().sizeBytes())
                        ? stored.withMetadata(metadata.get())
                        : stored);
    }

    private boolean reserve(int bytes) {
        if (heldBodyBytes + bytes > heapBytes / 5) {
            return false;
        }
        heldBodyBytes += bytes;
        return true;
    }

    /**
     * Recomputes the totals, and shortens the longest event histories until all fit their budget.
     *
     * @param loading caches that are being filled hold bodies too
     */
    void recount(List<WatchCache> caches, Collection<CacheFill> loading) {
        long cost = 0;
        long held = 0;
        long events = 0;
        for (var cache : caches) {
            var snapshot = cache.snapshot();
            cost += snapshot.costBytes();
            held += snapshot.heldBodyBytes();
            events += cache.eventBytes();
        }
        for (var fill : loading) {
            held += fill.heldBodyBytes();
        }
        costBytes = cost;
        heldBodyBytes = held;
        while (events > heapBytes / 16) {
            var longest = Collections.max(caches, Comparator.comparingLong(WatchCache::eventBytes));
            long freed = longest.dropOldestEvents();
            if (freed == 0) {
                return;
            }
            events -= freed;
        }
    }
}
