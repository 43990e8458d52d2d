package io.trireme.store;

import static java.util.Objects.requireNonNull;

/**
 * A read of a range of keys.
 *
 * @param counted whether the response includes the number of keys in the whole range. With a limit
 *     this may cost more than the read itself, because the rest of the range is scanned
 * @param pageBytes a read in key order ends with the entry that brings it to this size, and reports
 *     that there are more; 0 for no such limit
 */
public record RangeRequest(
        KeyRange range,
        RangeOptions options,
        Consistency consistency,
        boolean counted,
        long pageBytes) {
    public RangeRequest {
        requireNonNull(range, "range");
        requireNonNull(options, "options");
        requireNonNull(consistency, "consistency");
        if (pageBytes < 0) {
            throw new IllegalArgumentException("page size " + pageBytes + " is negative");
        }
    }

    /** A request without a limit in bytes. */
    public RangeRequest(
            KeyRange range, RangeOptions options, Consistency consistency, boolean counted) {
        this(range, options, consistency, counted, 0);
    }

    /** A request that counts the keys in the range. */
    public RangeRequest(KeyRange range, RangeOptions options, Consistency consistency) {
        this(range, options, consistency, true);
    }

    /** A linearizable read of a whole range at the current revision, in key order. */
    public static RangeRequest of(KeyRange range) {
        return new RangeRequest(range, RangeOptions.ALL, Consistency.LINEARIZABLE);
    }

    public static RangeRequest of(Bytes key) {
        return of(KeyRange.single(key));
    }

    public RangeRequest withLimit(int limit) {
        return with(options.withLimit(limit));
    }

    public RangeRequest withPageBytes(long bytes) {
        return new RangeRequest(range, options, consistency, counted, bytes);
    }

    public RangeRequest at(Revision revision) {
        return with(options.at(revision));
    }

    /** Asks for the count alone. */
    public RangeRequest counting() {
        return with(options.with(RangeOptions.Detail.COUNT));
    }

    private RangeRequest with(RangeOptions other) {
        return new RangeRequest(range, other, consistency, counted, pageBytes);
    }

    public RangeRequest with(Consistency other) {
        return new RangeRequest(range, options, other, counted, pageBytes);
    }

    /** Skips the count, for callers that only need to know whether there are more entries. */
    public RangeRequest uncounted() {
        return new RangeRequest(range, options, consistency, false, pageBytes);
    }
}
