package io.trireme.store;

/** The result of a request for a checksum of the state. */
public sealed interface HashOutcome {
    /**
     * @param hash of every key with its value and numbers at the revision
     * @param revision that was hashed; of the present if the question named none
     * @param present the newest revision that the member held
     */
    record Hashed(int hash, Revision revision, Revision floor, Revision present)
            implements HashOutcome {}

    /** The requested revision is compacted. */
    record Compacted(Revision floor) implements HashOutcome {}

    /** The member has not reached the requested revision yet. */
    record Future(Revision current) implements HashOutcome {}
}
