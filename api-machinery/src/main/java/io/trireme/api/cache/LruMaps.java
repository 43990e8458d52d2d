package io.trireme.api.cache;

import com.google.common.cache.CacheBuilder;

import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.function.ToIntBiFunction;

/** Maps and sets that evict their least recently used entry. They have no order of iteration. */
public final class LruMaps {
    private LruMaps() {}

    public static <K, V> Map<K, V> atMost(int entriesMax) {
        return weighing(entriesMax, (_, _) -> 1);
    }

    /** Returns a map whose entries together weigh at most {@code weightMax}. */
    public static <K, V> Map<K, V> weighing(long weightMax, ToIntBiFunction<K, V> weight) {
        // With several segments, each would evict at its share of the limit.
        return CacheBuilder.newBuilder()
                .concurrencyLevel(1)
                .maximumWeight(weightMax)
                .<K, V>weigher(weight::applyAsInt)
                .<K, V>build()
                .asMap();
    }

    /** Returns a set that evicts the element that was added longest ago. */
    public static <T> Set<T> setOfAtMost(int elementsMax) {
        return Collections.newSetFromMap(atMost(elementsMax));
    }
}
