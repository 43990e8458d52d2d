package io.trireme.scheduler.framework;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * The data that plugins keep for one attempt to schedule one pod. It passes from the scheduling
 * thread to the pod's binding thread and back, and is never used by two threads at once.
 */
public final class CycleState {
    /** A typed key, compared by identity. */
    public static final class Key<T> {
        private final String name;
        private final UnaryOperator<T> copier;

        /** For a value that copies of the state share. */
        public Key(String name) {
            this(name, UnaryOperator.identity());
        }

        /** For a value that AddPod or RemovePod changes. */
        public Key(String name, UnaryOperator<T> copier) {
            this.name = name;
            this.copier = copier;
        }

        @Override
        public String toString() {
            return name;
        }
    }

    private record Entry<T>(Key<T> key, T value) {
        Entry<T> copy() {
            return new Entry<>(key, key.copier.apply(value));
        }
    }

    /** There are few entries, so a scan is faster than hashing. */
    private final List<Entry<?>> entries = new ArrayList<>();

    public <T> void write(Key<T> key, T value) {
        entries.removeIf(entry -> entry.key == key);
        entries.add(new Entry<>(key, Objects.requireNonNull(value, "value")));
    }

    public <T> Optional<T> find(Key<T> key) {
        return Optional.ofNullable(lookUp(key));
    }

    /**
     * @throws IllegalStateException if nothing was written, as when a profile enables a plugin's
     *     Filter without its PreFilter
     */
    public <T> T read(Key<T> key) {
        T value = lookUp(key);
        if (value == null) {
            throw new IllegalStateException("reading \"" + key + "\" from cycleState: not found");
        }
        return value;
    }

    @SuppressWarnings("unchecked") // An entry's value has the type of its key.
    private <T> T lookUp(Key<T> key) {
        for (int i = 0; i < entries.size(); i++) {
            if (entries.get(i).key == key) {
                return (T) entries.get(i).value;
            }
        }
        return null;
    }

    public CycleState copy() {
        var copy = new CycleState();
        entries.forEach(entry -> copy.entries.add(entry.copy()));
        return copy;
    }
}
