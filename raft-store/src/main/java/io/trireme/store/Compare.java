package io.trireme.store;

/** A condition on the state before a transaction. */
public sealed interface Compare {
    /**
     * Holds if the key was last modified at this revision; with {@link Revision#ZERO}, if the key
     * does not exist.
     */
    record ModRevision(Bytes key, Revision expected) implements Compare {}

    /**
     * Compares a numeric field of every key in a range with an operand. For an empty range the
     * field is zero.
     */
    record NumericField(KeyRange range, Field field, Relation relation, long operand)
            implements Compare {}

    /**
     * Compares the value of every key in a range with an operand. For an empty range it is false.
     */
    record Value(KeyRange range, Relation relation, Bytes operand) implements Compare {}

    /** A numeric field of a key. */
    enum Field {
        CREATED,
        MODIFIED,
        VERSION,
        LEASE
    }

    /** The comparison operator. */
    enum Relation {
        EQUAL,
        NOT_EQUAL,
        LESS,
        GREATER;

        /**
         * @param order negative, zero or positive, as {@link Comparable#compareTo} gives it
         */
        public boolean holds(int order) {
            return switch (this) {
                case EQUAL -> order == 0;
                case NOT_EQUAL -> order != 0;
                case LESS -> order < 0;
                case GREATER -> order > 0;
            };
        }
    }
}
