package io.trireme.store;

import java.util.List;

/** The result of a {@link RangeRequest}. */
public sealed interface RangeOutcome {
    /**
     * @param entries at most the request's limit, in the request's order
     * @param more whether the limit left entries out
     * @param count how many keys the whole range holds, whatever the limit and the bounds; if the
     *     request is not counted, only how many of them were looked at
     * @param revision the revision that was read; of the present if the request named none
     * @param present the newest revision that the member held when it read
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
