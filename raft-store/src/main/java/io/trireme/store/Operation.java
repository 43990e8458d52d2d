package io.trireme.store;

import static java.util.Objects.requireNonNull;

/** One step of a transaction. */
public sealed interface Operation {
    /** Writes a key. */
    record Put(Bytes key, Bytes value, PutOptions options) implements Operation {
        public Put {
            requireNonNull(key, "key");
            requireNonNull(value, "value");
            requireNonNull(options, "options");
        }

        public Put(Bytes key, Bytes value) {
            this(key, value, PutOptions.NONE);
        }
    }

    /**
     * Deletes all keys in a range.
     *
     * @param previous whether the outcome includes the deleted entries, or only their count
     */
    record Delete(KeyRange range, boolean previous) implements Operation {
        public Delete {
            requireNonNull(range, "range");
        }

        public Delete(KeyRange range) {
            this(range, false);
        }
    }

    /**
     * Reads the transaction's state at this step, or an older revision if the options name one. The
     * transaction is rejected if that revision was not readable before it.
     */
    record Get(KeyRange range, RangeOptions options) implements Operation {
        public Get {
            requireNonNull(range, "range");
            requireNonNull(options, "options");
        }

        /**
         * @param limit the maximum number of entries, in key order; 0 means all
         */
        public Get(KeyRange range, int limit) {
            this(range, RangeOptions.ALL.withLimit(limit));
        }
    }

    /** A nested transaction. Its compares see the state before the outermost transaction. */
    record Nested(Transaction transaction) implements Operation {}
}
