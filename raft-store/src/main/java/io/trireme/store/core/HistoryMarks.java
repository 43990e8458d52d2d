package io.trireme.store.core;

import io.trireme.store.Bytes;
import io.trireme.store.HistoryPoint;
import io.trireme.store.HistoryPoint.Match;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * A bounded record of the state's past running hashes, which tells whether the state has passed
 * through a {@link HistoryPoint}. See docs/decisions/history.md.
 *
 * <p><b>Epochs</b> record where each Raft term began. A store that starts from an older disk begins
 * a term, so they show that fork exactly. A machine that resumes from a snapshot with memory stays
 * in its term. <b>Rings</b> show that fork: the first has the hash after each recent log entry, and
 * each further ring is 32 times coarser and reaches 32 times further back.
 *
 * <p>The rows are not hashed, and travel in checkpoints. Stored data may lack them for its older
 * entries, so a missing row proves a fork only after {@link Tip#completeAfter}.
 */
public final class HistoryMarks {
    static final int SLOTS = 4096;
    static final int EPOCHS_MAX = 1024;
    private static final int RINGS = 4;
    private static final int RING_SHIFT = 5;

    private static final Bytes TIP = RowKeys.own("tip");
    private static final Bytes EPOCHS = RowKeys.own("epoch");
    private static final Bytes MARKS = RowKeys.own("mark");

    private HistoryMarks() {}

    /**
     * The end of the record.
     *
     * @param term zero if unknown
     * @param completeAfter all later entries were recorded, and their epochs are kept
     */
    private record Tip(
            long entries, long term, long completeAfter, int origin, long epochStart, int logHash) {
        /**
         * Returns the tip of a state with so many entries, which may have been applied without
         * marks.
         */
        static Tip read(RowView rows, long entries) {
            Tip stored = rows.find(TIP).map(Tip::decode).orElse(new Tip(0, 0, 0, 0, 0, 0));
            return stored.entries == entries
                    ? stored
                    : new Tip(entries, 0, entries, stored.origin, entries, 0);
        }

        private static Tip decode(Bytes value) {
            ByteBuffer in = ByteBuffer.wrap(value.array());
            return new Tip(
                    in.getLong(),
                    in.getLong(),
                    in.getLong(),
                    in.getInt(),
                    in.getLong(),
                    in.getInt());
        }

        Bytes encode() {
            return Bytes.wrap(
                    ByteBuffer.allocate(4 * Long.BYTES + 2 * Integer.BYTES)
                            .putLong(entries)
                            .putLong(term)
                            .putLong(completeAfter)
                            .putInt(origin)
                            .putLong(epochStart)
                            .putInt(logHash)
                            .array());
        }
    }

    /**
     * A hash at a place in the history.
     *
     * @param at an epoch's first entry, or a count of entries in a ring's unit
     */
    private record Mark(long at, int hash, int logHash) {
        static Mark decode(Bytes value) {
            ByteBuffer in = ByteBuffer.wrap(value.array());
            return new Mark(in.getLong(), in.getInt(), in.getInt());
        }

        Bytes encode() {
            return Bytes.wrap(
                    ByteBuffer.allocate(Long.BYTES + 2 * Integer.BYTES)
                            .putLong(at)
                            .putInt(hash)
                            .putInt(logHash)
                            .array());
        }
    }

    /**
     * Adds the marks of one log entry to its changes. Their base must still be open.
     *
     * @param logged the bytes of the log entry
     */
    public static void record(StateTransition.Result result, long term, ByteBuffer logged) {
        PendingRows rows = result.changes();
        long after = result.head().entries();
        long before = after - result.replies().size();
        int hash = (int) result.head().hash();
        Tip tip = Tip.read(rows, before);
        var crc = new CRC32C();
        crc.update(logged);
        // An entry is shifted out after 16 more, so members agree again soon after an upgrade.
        int logHash = (tip.logHash << 2) + (int) crc.getValue();
        for (int ring = 0; ring < RINGS && unit(ring, after) != unit(ring, before); ring++) {
            rows.put(slot(ring, after), new Mark(unit(ring, after), hash, logHash).encode());
        }

        if (tip.term == term) {
            tip = new Tip(after, term, tip.completeAfter, tip.origin, tip.epochStart, logHash);
        } else if (tip.term == 0 && before > 0) {
            // It is unknown whether this entry begins its term.
            tip = new Tip(after, term, after, tip.origin, after, logHash);
        } else {
            // The entry has its proposer's random id, even if it changes no row.
            var epoch = new Mark(before + 1, hash ^ (int) crc.getValue(), logHash);
            long completeAfter = Math.max(tip.completeAfter, addEpoch(rows, epoch));
            tip =
                    new Tip(
                            after,
                            term,
                            completeAfter,
                            before == 0 ? epoch.hash : tip.origin,
                            epoch.at,
                            logHash);
        }
        rows.put(TIP, tip.encode());
    }

    /** Returns the start of the epoch that was dropped to make room, or zero. */
    private static long addEpoch(PendingRows rows, Mark epoch) {
        List<Mark> kept = epochs(rows, 0, epoch.at);
        rows.put(row(EPOCHS, epoch.at), epoch.encode());
        if (kept.size() < EPOCHS_MAX) {
            return 0;
        }
        rows.delete(row(EPOCHS, kept.getFirst().at));
        return kept.getFirst().at;
    }

    public static HistoryPoint current(RowView rows) {
        StateHead head = StateHead.read(rows);
        Tip tip = Tip.read(rows, head.entries());
        var hashes = new ArrayList<>(List.of((int) head.hash()));
        for (int ring = 1; ring < RINGS; ring++) {
            hashes.add(findMark(rows, ring, head.entries()).map(Mark::hash).orElse(0));
        }
        return new HistoryPoint(
                head.revision(),
                head.entries(),
                tip.origin,
                tip.epochStart,
                findEpochHash(rows, tip.epochStart).orElse(0),
                tip.logHash,
                hashes);
    }

    public static Match match(RowView rows, HistoryPoint point) {
        StateHead head = StateHead.read(rows);
        Tip tip = Tip.read(rows, head.entries());

        Optional<Mark> exact = findMark(rows, 0, point.entries());
        if (exact.isPresent() && exact.get().logHash == point.logHash()) {
            return exact.get().hash == point.hashes().getFirst()
                    ? Match.CONTAINED
                    : Match.STATE_DIFFERS;
        }
        if (tip.origin != 0 && point.origin() != 0 && tip.origin != point.origin()) {
            return Match.UNRELATED;
        }
        if (point.entries() == head.entries()) {
            return equal(point.hashes().getFirst(), (int) head.hash());
        }
        if (point.entries() > head.entries()) {
            return Match.NOT_REACHED;
        }
        if (point.entries() == 0) {
            return Match.CONTAINED;
        }
        Match byEpoch = matchEpoch(rows, tip, point);
        Match byRings = matchRings(rows, tip, point);
        return byEpoch == Match.FORKED || byRings == Match.UNKNOWN ? byEpoch : byRings;
    }

    private static Match matchEpoch(RowView rows, Tip tip, HistoryPoint point) {
        if (!epochs(rows, point.epochStart() + 1, point.entries() + 1).isEmpty()) {
            return Match.FORKED;
        }
        if (point.epochHash() == 0) {
            return Match.UNKNOWN;
        }
        return findEpochHash(rows, point.epochStart())
                .map(hash -> equal(hash, point.epochHash()))
                .orElse(point.epochStart() > tip.completeAfter ? Match.FORKED : Match.UNKNOWN);
    }

    /** Uses the finest ring that still reaches back to the point. */
    private static Match matchRings(RowView rows, Tip tip, HistoryPoint point) {
        for (int ring = 0; ring < Math.min(RINGS, point.hashes().size()); ring++) {
            int hash = point.hashes().get(ring);
            if (hash == 0) {
                continue;
            }
            Optional<Integer> own = findMark(rows, ring, point.entries()).map(Mark::hash);
            if (own.isPresent()) {
                return equal(own.get(), hash);
            }
            long at = unit(ring, point.entries());
            if (at > unit(ring, tip.completeAfter) && at > unit(ring, tip.entries) - SLOTS) {
                // Entries are applied in groups, and none of this history's groups ended there.
                return Match.FORKED;
            }
        }
        return Match.UNKNOWN;
    }

    private static Match equal(int hash, int other) {
        return hash == other ? Match.CONTAINED : Match.FORKED;
    }

    private static Optional<Mark> findMark(RowView rows, int ring, long entries) {
        return rows.find(slot(ring, entries))
                .map(Mark::decode)
                .filter(mark -> mark.at == unit(ring, entries));
    }

    private static Optional<Integer> findEpochHash(RowView rows, long start) {
        return rows.find(row(EPOCHS, start)).map(Mark::decode).map(Mark::hash);
    }

    private static List<Mark> epochs(RowView rows, long from, long until) {
        var found = new ArrayList<Mark>();
        try (RowCursor cursor = rows.scan(row(EPOCHS, from), row(EPOCHS, until))) {
            while (cursor.next()) {
                found.add(Mark.decode(cursor.value()));
            }
        }
        return found;
    }

    private static long unit(int ring, long entries) {
        return entries >> (ring * RING_SHIFT);
    }

    private static Bytes slot(int ring, long entries) {
        return row(MARKS, (long) ring * SLOTS + unit(ring, entries) % SLOTS);
    }

    private static Bytes row(Bytes prefix, long number) {
        return Bytes.wrap(
                ByteBuffer.allocate(prefix.sizeBytes() + Long.BYTES)
                        .put(prefix.array())
                        .putLong(number)
                        .array());
    }
}
