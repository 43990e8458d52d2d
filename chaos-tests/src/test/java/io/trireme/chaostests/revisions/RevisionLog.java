package io.trireme.chaostests.revisions;

import io.etcd.jetcd.api.KeyValue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * All changes that somebody was told of, by revision and key, and where two were told different.
 */
final class RevisionLog {
    private final NavigableMap<Long, Map<String, Change>> byRevision = new TreeMap<>();
    private final Map<String, NavigableMap<Long, Change>> byKey = new TreeMap<>();
    private final List<String> contradictions = new ArrayList<>();

    /**
     * Takes in what one source was told; may be the same as before.
     *
     * @param source a watcher's name
     */
    void add(String source, Change reported) {
        var change = reported.withoutPrevious();
        var known =
                byRevision
                        .computeIfAbsent(change.revision(), _ -> new LinkedHashMap<>())
                        .putIfAbsent(change.key(), change);
        if (known == null) {
            byKey.computeIfAbsent(change.key(), _ -> new TreeMap<>())
                    .put(change.revision(), change);
        } else if (!known.equals(change)) {
            contradictions.add(
                    "%s was told %s, another was told %s".formatted(source, change, known));
        }
    }

    List<String> contradictions() {
        return Collections.unmodifiableList(contradictions);
    }

    /** The keys that a revision changed. */
    SortedSet<String> keys(long revision) {
        return new TreeSet<>(byRevision.getOrDefault(revision, Map.of()).keySet());
    }

    /** Revisions between two, both included. */
    SortedSet<Long> revisions(long from, long to) {
        return from > to
                ? Collections.emptySortedSet()
                : Collections.unmodifiableSortedSet(
                        byRevision.subMap(from, true, to, true).navigableKeySet());
    }

    /** The entry that a key had at a revision. */
    Optional<KeyValue> find(String key, long revision) {
        return Optional.ofNullable(byKey.get(key))
                .map(changes -> changes.floorEntry(revision))
                .flatMap(last -> last.getValue().entry());
    }

    NavigableMap<String, KeyValue> stateAt(long revision) {
        var state = new TreeMap<String, KeyValue>();
        for (String key : byKey.keySet()) {
            find(key, revision).ifPresent(entry -> state.put(key, entry));
        }
        return state;
    }

    /** The changes of one revision, in the order in which they were reported. */
    List<Change> changes(long revision) {
        return List.copyOf(byRevision.getOrDefault(revision, Map.of()).values());
    }

    /** Every change, by revision. */
    List<Change> changes() {
        return byRevision.values().stream().flatMap(keys -> keys.values().stream()).toList();
    }
}
