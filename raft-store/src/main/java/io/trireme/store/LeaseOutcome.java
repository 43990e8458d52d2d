package io.trireme.store;

/** The result of a lease call. */
public sealed interface LeaseOutcome {
    /** The lease was granted or renewed, with its full TTL. */
    record Granted(LeaseId id, long ttlSeconds) implements LeaseOutcome {}

    /** The lease was revoked, and its keys are deleted. */
    record Ended(Revision revision) implements LeaseOutcome {}

    /** A lease with this id already exists. */
    record Exists() implements LeaseOutcome {}

    /** The lease does not exist or has expired. */
    record NotFound() implements LeaseOutcome {}
}
