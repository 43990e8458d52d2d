package io.trireme.apiserver.registry.read;

import java.util.HashMap;
import java.util.Map;

/**
 * An interner for small strings and maps that recur soon. It holds a fixed number of them. Any
 * thread may use it: the values are immutable, and a lost race costs only a copy.
 */
final class RecentValues {
    /** As long as a name may be; longer texts rarely recur. */
    private static final int TEXT_LENGTH_MAX = 253;

    private static final int MAP_ENTRIES_MAX = 16;
    private static final int MAP_LENGTH_MAX = 1024;

    private final String[] texts = new String[1 << 14];

    @SuppressWarnings("unchecked") // Java cannot create an array of a generic type.
    private final Map<String, String>[] maps = (Map<String, String>[]) new Map<?, ?>[1 << 12];

    String shared(String text) {
        if (text.length() > TEXT_LENGTH_MAX) {
            return text;
        }
        int slot = slot(text, texts.length);
        String known = texts[slot];
        if (text.equals(known)) {
            return known;
        }
        texts[slot] = text;
        return text;
    }

    /** Returns an immutable map with the same entries. */
    Map<String, String> shared(Map<String, String> map) {
        if (map.isEmpty()) {
            return Map.of();
        }
        int slot = slot(map, maps.length);
        var known = maps[slot];
        if (map.equals(known)) {
            return known;
        }
        var entries = new HashMap<String, String>();
        int length = 0;
        for (var entry : map.entrySet()) {
            entries.put(shared(entry.getKey()), shared(entry.getValue()));
            length += entry.getKey().length() + entry.getValue().length();
        }
        // Smaller than any other map, by half.
        var copy = Map.copyOf(entries);
        if (copy.size() <= MAP_ENTRIES_MAX && length <= MAP_LENGTH_MAX) {
            maps[slot] = copy;
        }
        return copy;
    }

    private static int slot(Object value, int slots) {
        int hash = value.hashCode();
        return (hash ^ (hash >>> 16)) & (slots - 1);
    }
}
