package io.trireme.store;

/** The consistency level of a read. */
public enum Consistency {
    /** Sees every write that was acknowledged before the read began; needs a quorum. */
    LINEARIZABLE,
    /** Reads this member's local state, which may be stale; needs no quorum. */
    SERIALIZABLE
}
