package io.trireme.node.kubelet.server;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.function.LongSupplier;

/** A thread-safe cache with a lifetime per entry. When full, it drops the least recently used. */
final class ExpiringCache<K, V> {
    private record Entry<V>(V value, long expiresNanos) {}

    private final int entriesMax;
    private final LongSupplier nanoTime;
    private final LinkedHashMap<K, Entry<V>> entries = new LinkedHashMap<>(16, 0.75f, true);

    ExpiringCache(int entriesMax, LongSupplier nanoTime) {
        this.entriesMax = entriesMax;
        this.nanoTime = nanoTime;
    }

    synchronized Optional<V> find(K key) {
        return Optional.ofNullable(entries.get(key))
                .filter(entry -> entry.expiresNanos() - nanoTime.getAsLong() > 0)
                .map(Entry::value);
    }

    synchronized void put(K key, V value, Duration lifetime) {
        entries.put(key, new Entry<>(value, nanoTime.getAsLong() + lifetime.toNanos()));
        if (entries.size() > entriesMax) {
            entries.pollFirstEntry();
        }
    }
}
