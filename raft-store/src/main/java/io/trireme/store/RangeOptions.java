package io.trireme.store;

import static java.util.Objects.requireNonNull;

/**
 * The revision, filters, order and limit of a read.
 *
 * @param revision the revision to read; {@link Revision#ZERO} means the current one
 * @param limit the maximum number of entries, applied after filtering and sorting; 0 means all
 * @param created bounds on an entry's create revision
 * @param modified bounds on an entry's mod revision
 */
public record RangeOptions(
        Revision revision,
        int limit,
        Detail detail,
        Sort sort,
        RevisionBounds created,
        RevisionBounds modified) {
    /** All current entries, in key order. */
    public static final RangeOptions ALL =
            new RangeOptions(
                    Revision.ZERO,
                    0,
                    Detail.ENTRIES,
                    Sort.BY_KEY,
                    RevisionBounds.NONE,
                    RevisionBounds.NONE);

    /** The parts of each entry to return. */
    public enum Detail {
        ENTRIES,
        /** Entries with empty values. */
        KEYS,
        /** No entries, only the count of all keys in the range, ignoring the bounds. */
        COUNT
    }

    public RangeOptions {
        requireNonNull(revision, "revision");
        requireNonNull(detail, "detail");
        requireNonNull(sort, "sort");
        requireNonNull(created, "created");
        requireNonNull(modified, "modified");
        if (limit < 0) {
            throw new IllegalArgumentException("limit " + limit + " is negative");
        }
    }

    public RangeOptions withLimit(int limit) {
        return new RangeOptions(revision, limit, detail, sort, created, modified);
    }

    public RangeOptions at(Revision revision) {
        return new RangeOptions(revision, limit, detail, sort, created, modified);
    }

    public RangeOptions with(Detail detail) {
        return new RangeOptions(revision, limit, detail, sort, created, modified);
    }

    public RangeOptions sorted(Sort sort) {
        return new RangeOptions(revision, limit, detail, sort, created, modified);
    }

    public RangeOptions bounded(RevisionBounds created, RevisionBounds modified) {
        return new RangeOptions(revision, limit, detail, sort, created, modified);
    }

    /** Whether the entry lies within the bounds. */
    public boolean admits(KeyValue entry) {
        return created.contain(entry.created()) && modified.contain(entry.modified());
    }
}
