package io.trireme.apiserver.registry.cache;

import io.trireme.store.Bytes;
import io.trireme.store.Consistency;
import io.trireme.store.KeyValue;
import io.trireme.store.RangeOutcome;
import io.trireme.store.RangeRequest;
import io.trireme.store.Revision;
import io.trireme.store.Store;
import io.trireme.store.StoreException;

import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Predicate;

/**
 * The reader of object bodies that the watch cache does not hold. It reads this server's own store,
 * which needs no quorum, and keeps the most recently used bodies within a budget: watchers of a new
 * event and concurrent lists share one read. Thread-safe.
 */
public final class BodyReader {
    /** The approximate size of a map entry with its key. */
    private static final int ENTRY_BYTES = 256;

    private final Store store;
    private final long recentBytesMax;

    // Guarded by this. The least recently used body comes first.
    private final SequencedMap<Version, StoredJson> recent = new LinkedHashMap<>();
    private long recentBytes;

    private record Version(Bytes key, Revision revision) {}

    BodyReader(Store store, long recentBytesMax) {
        this.store = store;
        this.recentBytesMax = recentBytesMax;
    }

    /** A reference to the value of an entry that was just read from the store. */
    public BodyInStore reference(KeyValue entry) {
        return reference(entry.key(), entry.modified(), StoredJson.of(entry.value().array()));
    }

    /** A reference to a body that the store holds; the body is likely to be used soon. */
    public BodyInStore reference(Bytes key, Revision revision, StoredJson json) {
        remember(new Version(key, revision), json);
        return new BodyInStore(this, key, revision, json.sizeBytes(), Optional.empty());
    }

    /** Keeps a replaced or deleted version at hand: a full store compacts it at once. */
    void remember(KeyValue entry) {
        remember(new Version(entry.key(), entry.modified()), StoredJson.of(entry.value().array()));
    }

    /** The body that a revision wrote; empty if the store no longer has it. */
    Optional<StoredJson> find(Bytes key, Revision revision) {
        var version = new Version(key, revision);
        return findRecent(version).or(() -> read(version));
    }

    private Optional<StoredJson> read(Version version) {
        Predicate<KeyValue> wanted = entry -> entry.modified().equals(version.revision());
        // Most bodies are current, and a lookup of the current value is the cheapest read.
        var json =
                findAt(version.key(), Revision.ZERO)
                        .filter(wanted)
                        .or(() -> findAt(version.key(), version.revision()).filter(wanted))
                        .map(entry -> StoredJson.of(entry.value().array()));
        json.ifPresent(found -> remember(version, found));
        return json;
    }

    /** The entry at a revision or, if that is compacted, at the oldest revision that is kept. */
    Optional<KeyValue> findAt(Bytes key, Revision at) {
        var request = RangeRequest.of(key).with(Consistency.SERIALIZABLE).at(at);
        return switch (store.range(request)) {
            case RangeOutcome.Found found -> found.entries().stream().findFirst();
            case RangeOutcome.Compacted(var floor) -> findAt(key, floor);
            case RangeOutcome.Future(var current) ->
                    throw new StoreException.Unavailable(
                            "this member is at revision " + current + ", before " + at);
        };
    }

    private synchronized Optional<StoredJson> findRecent(Version version) {
        var json = recent.get(version);
        if (json != null) {
            recent.putLast(version, json);
        }
        return Optional.ofNullable(json);
    }

    private synchronized void remember(Version version, StoredJson json) {
        if (recent.putLast(version, json) == null) {
            recentBytes += json.sizeBytes() + ENTRY_BYTES;
        }
        while (recentBytes > recentBytesMax) {
            recentBytes -= recent.pollFirstEntry().getValue().sizeBytes() + ENTRY_BYTES;
        }
    }
}
