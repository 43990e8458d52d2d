package io.trireme.controllers.loop;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/** Bounded maps for what a controller may lose without harm. */
final class RecentEntries {
    private RecentEntries() {}

    /** A thread-safe map that evicts its least recently used entry. */
    static <K, V> Map<K, V> atMost(int entriesMax) {
        return Collections.synchronizedMap(
                new LinkedHashMap<>(16, 0.75f, true) {
                    @Override
                    protected boolean removeEldestEntry(Map.Entry<K, V> eldest) {
                        return size() > entriesMax;
                    }
                });
    }
}
