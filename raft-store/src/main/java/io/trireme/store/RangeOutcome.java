package io.trireme.store;

import java.util.List;

/** The result of a {@link RangeRequest}. */
public sealed interface RangeOutcome {
    /**
     * @param entries at most the request's limit, in the request's order
     * @param more whether the limit left entries out
     * @param count the number of keys in the whole range, ignoring the limit and the bounds; for an
     *     uncounted request, only the number of keys scanned
     * @param revision the revision that was read; the current one if the request named none
     * @param present the member's latest revision at the time of the read
     */
    record Found(
            List<KeyValue> entries, boolean more, long count, Revision revision, Revision present)
            implements RangeOutcome {
        public Found withCount(long known) {
            return new Found(entries, more, known, revision, present);
        }
    }

    /** The requested revision is compacted. */
    record Compacted(Revision floor) implements RangeOutcome {}

    /** The requested revision does not exist yet. */
    record Future(Revision current) implements RangeOutcome {}
}
