package io.trireme.store.core;

import io.trireme.store.Bytes;

import java.util.Map;
import java.util.Optional;

/**
 * The size of the rows, as keys and values before compression. Unlike file sizes it is exact, equal
 * on members with equal state, and drops as soon as a row is deleted. Rows of bounded number
 * (sessions, attestations, the head) are not included.
 *
 * @param liveBytes of current versions and leases
 * @param historyBytes of previous versions and changes
 */
public record StateSpace(long liveBytes, long historyBytes) {
    static final StateSpace EMPTY = new StateSpace(0, 0);

    /** The current size, without the rows that compaction has deleted on this member. */
    public static StateSpace read(RowView rows) {
        StateSpace written = StateHead.read(rows).written();
        long freed = CompactionProgress.read(rows).freedBytes();
        return new StateSpace(written.liveBytes(), written.historyBytes() - freed);
    }

    public long inUseBytes() {
        return liveBytes + historyBytes;
    }

    static long sizeBytes(Bytes row, Bytes value) {
        return (long) row.sizeBytes() + value.sizeBytes();
    }

    private static long sizeIfPresent(Bytes row, Optional<Bytes> value) {
        return value.isPresent() ? sizeBytes(row, value.get()) : 0;
    }

    /** The size after the pending changes. */
    StateSpace with(PendingRows rows) {
        long live = liveBytes;
        long history = historyBytes;
        for (Map.Entry<Bytes, Optional<Bytes>> change : rows.changes().entrySet()) {
            Bytes row = change.getKey();
            long after = sizeIfPresent(row, change.getValue());
            switch (RowKeys.kind(row)) {
                case LIVE -> live += after - sizeIfPresent(row, rows.findBefore(row));
                // Entries only add to it, and each row once.
                case HISTORY -> history += after;
                case UNCOUNTED -> {}
            }
        }
        return new StateSpace(live, history);
    }
}
