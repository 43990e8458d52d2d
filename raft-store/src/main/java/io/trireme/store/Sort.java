package io.trireme.store;

import static java.util.Objects.requireNonNull;

import java.util.Comparator;

/** The order of a read's entries. Ties stay in key order. */
public record Sort(Target target, boolean descending) {
    /** The store's native order, which needs no sorting. */
    public static final Sort BY_KEY = new Sort(Target.KEY, false);

    public Sort {
        requireNonNull(target, "target");
    }

    /** The field to sort by. */
    public enum Target {
        KEY,
        VERSION,
        CREATED,
        MODIFIED,
        VALUE
    }

    public Comparator<KeyValue> comparator() {
        Comparator<KeyValue> ascending =
                switch (target) {
                    case KEY -> Comparator.comparing(KeyValue::key);
                    case VERSION -> Comparator.comparingLong(KeyValue::version);
                    case CREATED -> Comparator.comparing(KeyValue::created);
                    case MODIFIED -> Comparator.comparing(KeyValue::modified);
                    case VALUE -> Comparator.comparing(KeyValue::value);
                };
        return descending ? ascending.reversed() : ascending;
    }
}
