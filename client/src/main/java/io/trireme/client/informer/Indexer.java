package io.trireme.client.informer;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.trireme.client.ObjectKey;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The objects of an informer by key and by indexes. One thread writes; readers on any thread see
 * each write whole, objects and indexes together.
 */
final class Indexer<T extends HasMetadata> {
    private static final Logger log = LoggerFactory.getLogger(Indexer.class);

    private final ReadWriteLock lock = new ReentrantReadWriteLock();
    private final TreeMap<ObjectKey, T> objects = new TreeMap<>();
    private final Map<String, Index<T>> indexes = new HashMap<>();

    private static final class Index<T> {
        private final Function<T, List<String>> valuesOf;

        /** Sorted by key. A single object, as for each uid, is in a small immutable map. */
        private final Map<String, Map<ObjectKey, T>> byValue = new HashMap<>();

        Index(Function<T, List<String>> valuesOf) {
            this.valuesOf = valuesOf;
        }

        void put(ObjectKey key, T object) {
            putUnder(values(key, object), key, object);
        }

        void remove(ObjectKey key, T object) {
            removeUnder(values(key, object), key);
        }

        /** Most updates keep their values, and then the entries stay in place. */
        void replace(ObjectKey key, T before, T after) {
            var old = values(key, before);
            var values = values(key, after);
            if (!old.equals(values)) {
                removeUnder(old, key);
            }
            putUnder(values, key, after);
        }

        private void putUnder(List<String> values, ObjectKey key, T object) {
            for (var value : values) {
                var entries = byValue.get(value);
                if (entries instanceof TreeMap) {
                    entries.put(key, object);
                } else if (entries == null || entries.containsKey(key)) {
                    byValue.put(value, Map.of(key, object));
                } else {
                    var several = new TreeMap<>(entries);
                    several.put(key, object);
                    byValue.put(value, several);
                }
            }
        }

        private void removeUnder(List<String> values, ObjectKey key) {
            for (var value : values) {
                var entries = byValue.getOrDefault(value, Map.of());
                if (entries.size() > 1) {
                    entries.remove(key);
                } else if (entries.containsKey(key)) {
                    byValue.remove(value);
                }
            }
        }

        /** An object that an index can't read is under no value of it, and keeps no other away. */
        private List<String> values(ObjectKey key, T object) {
            try {
                return valuesOf.apply(object);
            } catch (RuntimeException e) {
                log.atError().addKeyValue("object", key).setCause(e).log("object is not indexed");
                return List.of();
            }
        }
    }

    void addIndex(String name, Function<T, List<String>> valuesOf) {
        locked(() -> {
            if (!indexes.containsKey(name)) {
                var index = new Index<>(valuesOf);
                objects.forEach(index::put);
                indexes.put(name, index);
            }
            return name;
        });
    }

    /** Returns what was there before. */
    Optional<T> put(ObjectKey key, T object) {
        return locked(() -> {
            T before = objects.get(key);
            for (var index : indexes.values()) {
                if (before == null) {
                    index.put(key, object);
                } else {
                    index.replace(key, before, object);
                }
            }
            // Last, so that a write that failed half way can be made again.
            objects.put(key, object);
            return Optional.ofNullable(before);
        });
    }

    /** Returns what was there before. */
    Optional<T> remove(ObjectKey key) {
        return locked(() -> {
            T before = objects.get(key);
            if (before != null) {
                indexes.values().forEach(index -> index.remove(key, before));
                objects.remove(key);
            }
            return Optional.ofNullable(before);
        });
    }

    Optional<T> find(ObjectKey key) {
        return reading(() -> Optional.ofNullable(objects.get(key)));
    }

    List<ObjectKey> keys() {
        return reading(() -> new ArrayList<>(objects.keySet()));
    }

    List<T> list() {
        return reading(() -> copy(objects.values()));
    }

    List<T> listNamespace(String namespace) {
        return reading(() -> {
            // The next namespace in order begins behind a character that no name has.
            NavigableMap<ObjectKey, T> part =
                    objects.subMap(
                            new ObjectKey(namespace, ""),
                            true,
                            new ObjectKey(namespace + '\0', ""),
                            false);
            return copy(part.values());
        });
    }

    boolean isEmpty(String namespace) {
        return reading(() -> {
            ObjectKey first = objects.ceilingKey(new ObjectKey(namespace, ""));
            return first == null || !first.namespace().equals(namespace);
        });
    }

    List<T> byIndex(String name, String value) {
        return reading(() -> {
            var index = indexes.get(name);
            if (index == null) {
                throw new IllegalArgumentException("no such index: " + name);
            }
            var found = index.byValue.get(value);
            return found == null ? List.of() : copy(found.values());
        });
    }

    private List<T> copy(Collection<T> values) {
        return List.copyOf(values);
    }

    private <R> R locked(Supplier<R> write) {
        lock.writeLock().lock();
        try {
            return write.get();
        } finally {
            lock.writeLock().unlock();
        }
    }

    private <R> R reading(Supplier<R> read) {
        lock.readLock().lock();
        try {
            return read.get();
        } finally {
            lock.readLock().unlock();
        }
    }
}
