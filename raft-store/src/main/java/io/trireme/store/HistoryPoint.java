package io.trireme.store;

import static java.util.stream.Collectors.joining;

import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * A state of the store, with evidence of the history that led to it. A hash of zero is unknown.
 *
 * @param entries the number of applied entries
 * @param origin the hash of the history's first entry
 * @param epochStart no Raft term began after this entry
 * @param epochHash the hash of the term that began with that entry
 * @param logHash a hash of the last few log entries, which does not depend on the state
 * @param hashes the running hash at this state, then at ever coarser marks before it
 */
public record HistoryPoint(
        Revision revision,
        long entries,
        int origin,
        long epochStart,
        int epochHash,
        int logHash,
        List<Integer> hashes) {
    private static final int FIXED_FIELDS = 6;

    /** The result of looking for a point in a member's history. */
    public enum Match {
        /** The member has passed through the point. */
        CONTAINED,
        /** The member has applied fewer entries: it lags, or it was rolled back. */
        NOT_REACHED,
        /** The member has applied other entries. */
        FORKED,
        /** The member got another state from the same recent entries, so one side is damaged. */
        STATE_DIFFERS,
        /** The histories differ from their first entry. */
        UNRELATED,
        /** The member has no record of that part of its history. */
        UNKNOWN
    }

    public HistoryPoint {
        hashes = List.copyOf(hashes);
        if (hashes.isEmpty()
                || epochStart < 0
                || entries < epochStart
                || entries == Long.MAX_VALUE) {
            throw new IllegalArgumentException("not a point in a store's history");
        }
    }

    /**
     * @throws IllegalArgumentException if the text is not from {@link #text}
     */
    public static HistoryPoint parse(String text) {
        List<Long> fields =
                Arrays.stream(text.split("\\.", -1))
                        .map(field -> Long.parseLong(field, Character.MAX_RADIX))
                        .toList();
        if (fields.size() <= FIXED_FIELDS) {
            throw new IllegalArgumentException("not a point in a store's history: " + text);
        }
        return new HistoryPoint(
                new Revision(fields.get(0)),
                fields.get(1),
                fields.get(2).intValue(),
                fields.get(3),
                fields.get(4).intValue(),
                fields.get(5).intValue(),
                fields.stream().skip(FIXED_FIELDS).map(Long::intValue).toList());
    }

    /** The stored form: digits, lower-case letters, dots and dashes. */
    public String text() {
        return Stream.<Number>concat(
                        Stream.of(
                                revision.value(), entries, origin, epochStart, epochHash, logHash),
                        hashes.stream())
                .map(field -> Long.toString(field.longValue(), Character.MAX_RADIX))
                .collect(joining("."));
    }
}
