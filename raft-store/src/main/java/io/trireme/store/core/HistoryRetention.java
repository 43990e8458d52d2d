package io.trireme.store.core;

/** How much history automatic compaction keeps, as in etcd. */
public sealed interface HistoryRetention {
    /** All history, until a client compacts or usage nears the quota. */
    record Everything() implements HistoryRetention {}

    /** At least the history of this period, and about a tenth more. */
    record Age(long atLeastMillis) implements HistoryRetention {
        private static final long MILLIS_MAX = 365L * 24 * 3_600 * 1_000;

        public Age {
            if (atLeastMillis < 1_000 || atLeastMillis > MILLIS_MAX) {
                throw new IllegalArgumentException(
                        "history cannot be kept for " + atLeastMillis + " ms");
            }
        }
    }

    /** At least this many revisions before the current one, and about a tenth more. */
    record Revisions(long atLeast) implements HistoryRetention {
        public Revisions {
            if (atLeast < 1) {
                throw new IllegalArgumentException("history cannot have " + atLeast + " revisions");
            }
        }
    }
}
