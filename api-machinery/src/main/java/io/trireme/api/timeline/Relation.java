package io.trireme.api.timeline;

/** The relation of a store to a {@link Position} that was taken earlier. */
public enum Relation {
    /** The store has passed through the position. */
    CONTINUES,
    /** A quorum confirms that the store ends before the position. */
    ROLLED_BACK,
    /** The store was rolled back, and has since passed the position with other changes. */
    FORKED,
    /**
     * An operator restored or recovered the store from the position's cluster or an ancestor of it.
     */
    REPLACED,
    /** The reverse: the position's cluster has replaced the store's, so this is an old server. */
    SUPERSEDED,
    /** The store is another cluster's, or has started again from nothing. */
    UNRELATED,
    /**
     * The member is behind the position, and has no quorum to tell whether it only lags. Ask again.
     */
    UNCONFIRMED,
    /**
     * The store is past the position, and has no record of that time: it may be too long ago.
     * Asking again does not help.
     */
    UNKNOWN
}
