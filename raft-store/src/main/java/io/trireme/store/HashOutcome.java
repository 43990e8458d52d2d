package io.trireme.store;

/** The result of a request for a checksum of the state. */
public sealed interface HashOutcome {
    /**
     * @param hash the checksum of all keys at the revision, with their values and metadata
     * @param revision the hashed revision; the current one if the request named none
     * @param present the member's latest revision
     */
    record Hashed(int hash, Revision revision, Revision floor, Revision present)
            implements HashOutcome {}

    /** The requested revision is compacted. */
    record Compacted(Revision floor) implements HashOutcome {}

    /** The member has not reached the requested revision yet. */
    record Future(Revision current) implements HashOutcome {}
}
