package io.trireme.store;

import java.util.List;
import java.util.Optional;

/**
 * The result of a transaction.
 *
 * @param succeeded whether the compares held, so that the then-operations ran
 * @param results one per operation that ran, in order; none if the transaction was rejected
 * @param revision the transaction's own revision if it changed something, otherwise the current one
 * @param refusal the reason why nothing ran, other than the compares
 */
public record TransactionOutcome(
        boolean succeeded,
        List<OperationResult> results,
        Revision revision,
        Optional<Refusal> refusal) {

    public TransactionOutcome(boolean succeeded, List<OperationResult> results, Revision revision) {
        this(succeeded, results, revision, Optional.empty());
    }

    /** The reason why an operation cannot run. The whole transaction then has no effect. */
    public enum Refusal {
        /** A put names a lease that does not exist or has expired. */
        LEASE_NOT_FOUND,
        /** A put keeps the value or lease of a key that does not exist. */
        KEY_NOT_FOUND,
        /** A read names a revision below the compact revision. */
        REVISION_COMPACTED,
        /** A read names a revision that did not exist before the transaction. */
        REVISION_FUTURE,
        /** The entries that a read or a delete covers exceed a transaction's size limit. */
        TOO_LARGE
    }

    /** The result of one operation. */
    public sealed interface OperationResult {
        /**
         * @param previous the key's previous entry, if requested
         */
        record Stored(Optional<KeyValue> previous) implements OperationResult {
            public Stored() {
                this(Optional.empty());
            }
        }

        /**
         * @param previous the deleted entries in key order, if requested
         */
        record Deleted(long count, List<KeyValue> previous) implements OperationResult {}

        /** The result of a read, with the fields of {@link RangeOutcome.Found}. */
        record Got(List<KeyValue> entries, boolean more, long count) implements OperationResult {}

        record Nested(TransactionOutcome outcome) implements OperationResult {}
    }
}
