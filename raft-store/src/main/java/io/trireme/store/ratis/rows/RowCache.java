package io.trireme.store.ratis.rows;

import io.trireme.store.Bytes;

import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Function;

/**
 * Recently read rows and empty ranges. It saves the native calls for what nearly every request
 * reads: the state's head, a session, a Namespace and its quotas.
 *
 * <p>A version is a count of writes. A cached item holds from its own version to the newest, so a
 * reader of an older snapshot ignores it. Each item has one slot, and evicts what was there.
 */
final class RowCache {
    private static final int ROW_SLOTS = 512;
    private static final int ITEM_BYTES_MAX = 8 << 10;

    /** Few, because every write checks them all. */
    private static final int RANGE_SLOTS = 16;

    private record Row(Bytes key, Optional<Bytes> value, long since) {
        boolean fits() {
            return key.sizeBytes() + value.orElse(Bytes.EMPTY).sizeBytes() <= ITEM_BYTES_MAX;
        }
    }

    private record EmptyRange(Bytes from, Bytes to, long since) {
        boolean containsAny(SortedMap<Bytes, ?> changes) {
            var first = changes.tailMap(from).firstEntry();
            return first != null && first.getKey().compareTo(to) < 0;
        }
    }

    // Read without a lock, and changed under this object's monitor.
    private final AtomicReferenceArray<Row> rows = new AtomicReferenceArray<>(ROW_SLOTS);
    private final AtomicReferenceArray<EmptyRange> ranges = new AtomicReferenceArray<>(RANGE_SLOTS);

    private long newest;

    synchronized long version() {
        return newest;
    }

    /** Returns a row as of a version; {@code snapshot} reads that version if it is not cached. */
    Optional<Bytes> find(Bytes key, long version, Function<Bytes, Optional<Bytes>> snapshot) {
        int slot = slot(key, ROW_SLOTS);
        Row cached = rows.get(slot);
        if (cached != null && cached.since <= version && cached.key.equals(key)) {
            return cached.value;
        }
        var read = new Row(key, snapshot.apply(key), version);
        synchronized (this) {
            if (version == newest && read.fits()) {
                rows.set(slot, read);
            }
        }
        return read.value;
    }

    boolean isKnownEmpty(Bytes from, Bytes to, long version) {
        EmptyRange cached = ranges.get(slot(from, RANGE_SLOTS));
        return cached != null
                && cached.since <= version
                && cached.from.equals(from)
                && cached.to.equals(to);
    }

    synchronized void foundEmpty(Bytes from, Bytes to, long version) {
        if (version == newest && from.sizeBytes() + to.sizeBytes() <= ITEM_BYTES_MAX) {
            ranges.set(slot(from, RANGE_SLOTS), new EmptyRange(from, to, version));
        }
    }

    /** Begins the next version. Must be called before any reader can see the write. */
    synchronized void written(SortedMap<Bytes, Optional<Bytes>> changes) {
        newest++;
        for (var change : changes.entrySet()) {
            int slot = slot(change.getKey(), ROW_SLOTS);
            Row cached = rows.get(slot);
            if (cached != null && cached.key.equals(change.getKey())) {
                var changed = new Row(cached.key, change.getValue(), newest);
                rows.set(slot, changed.fits() ? changed : null);
            }
        }
        for (int slot = 0; slot < RANGE_SLOTS; slot++) {
            EmptyRange cached = ranges.get(slot);
            if (cached != null && cached.containsAny(changes)) {
                ranges.set(slot, null);
            }
        }
    }

    private static int slot(Bytes key, int slots) {
        int hash = key.hashCode();
        return Math.floorMod(hash ^ (hash >>> 16), slots);
    }
}
