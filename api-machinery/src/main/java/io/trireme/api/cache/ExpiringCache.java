package io.trireme.api.cache;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.ToIntBiFunction;

/** A thread-safe cache with a lifetime per entry. When full, it drops the least recently used. */
public final class ExpiringCache<K, V> {
    private record Entry<V>(V value, long expiresNanos) {}

    private final LongSupplier nanoTime;
    private final Map<K, Entry<V>> entries;

    public ExpiringCache(int entriesMax, LongSupplier nanoTime) {
        this(entriesMax, (_, _) -> 1, nanoTime);
    }

    public ExpiringCache(long weightMax, ToIntBiFunction<K, V> weight, LongSupplier nanoTime) {
        this.entries =
                LruMaps.weighing(weightMax, (key, entry) -> weight.applyAsInt(key, entry.value()));
        this.nanoTime = nanoTime;
    }

    public Optional<V> find(K key) {
        return Optional.ofNullable(entries.get(key))
                .filter(entry -> entry.expiresNanos() - nanoTime.getAsLong() > 0)
                .map(Entry::value);
    }

    public void put(K key, V value, Duration lifetime) {
        entries.put(key, new Entry<>(value, nanoTime.getAsLong() + lifetime.toNanos()));
    }
}
