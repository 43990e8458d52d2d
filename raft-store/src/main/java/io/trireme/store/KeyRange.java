package io.trireme.store;

import static java.util.Objects.requireNonNull;

/**
 * The keys from {@code start} (inclusive) to {@code end} (exclusive); an empty end is unbounded.
 */
public record KeyRange(Bytes start, Bytes end) {
    public KeyRange {
        requireNonNull(start, "start");
        requireNonNull(end, "end");
    }

    public static KeyRange single(Bytes key) {
        return new KeyRange(key, key.next());
    }

    public static KeyRange prefix(Bytes prefix) {
        return new KeyRange(prefix, prefix.prefixEnd());
    }

    /** Returns whether the range can contain no key. */
    public boolean isEmpty() {
        return !end.isEmpty() && start.compareTo(end) >= 0;
    }

    /** Returns whether the range can contain only its start key. */
    public boolean isSingle() {
        return end.sizeBytes() == start.sizeBytes() + 1 && end.equals(start.next());
    }

    public boolean contains(Bytes key) {
        return key.compareTo(start) >= 0 && (end.isEmpty() || key.compareTo(end) < 0);
    }
}
