package io.trireme.store;

/**
 * The store's logical clock, incremented by each transaction that changes something. No state has
 * revision 0: as an argument it means the current revision, and for a key it means that the key
 * does not exist.
 */
public record Revision(long value) implements Comparable<Revision> {
    public static final Revision ZERO = new Revision(0);

    /** The revision of an empty store, as in etcd; the first write gets the next one. */
    public static final Revision INITIAL = new Revision(1);

    /** A revision that no store reaches. */
    public static final Revision MAX = new Revision(Long.MAX_VALUE);

    public Revision {
        if (value < 0) {
            throw new IllegalArgumentException("revision " + value + " is negative");
        }
    }

    public Revision next() {
        return new Revision(value + 1);
    }

    public boolean isAfter(Revision other) {
        return value > other.value;
    }

    @Override
    public int compareTo(Revision other) {
        return Long.compare(value, other.value);
    }

    @Override
    public String toString() {
        return Long.toString(value);
    }
}
