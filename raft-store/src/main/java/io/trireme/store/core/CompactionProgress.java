package io.trireme.store.core;

import io.trireme.store.Bytes;
import io.trireme.store.Revision;

import java.nio.ByteBuffer;

/**
 * How far a member has deleted compacted history. Each member has its own progress.
 *
 * @param upTo the revision up to which everything is deleted; at most the compact revision
 * @param begun the number of changes of the next revision whose previous versions are deleted; zero
 *     unless a step stopped within that revision
 * @param freedBytes of all rows that compaction has ever deleted, as {@link StateSpace} counts them
 */
public record CompactionProgress(Revision upTo, int begun, long freedBytes) {
    private static final CompactionProgress NONE = new CompactionProgress(Revision.ZERO, 0, 0);

    public static CompactionProgress read(RowView rows) {
        return rows.find(RowKeys.COMPACTED).map(CompactionProgress::decode).orElse(NONE);
    }

    /** Rows of earlier versions end before the changes of the next revision. */
    private static CompactionProgress decode(Bytes value) {
        ByteBuffer in = ByteBuffer.wrap(value.array());
        var upTo = new Revision(in.getLong());
        long freedBytes = in.getLong();
        return new CompactionProgress(upTo, in.hasRemaining() ? in.getInt() : 0, freedBytes);
    }

    Bytes encode() {
        return Bytes.wrap(
                ByteBuffer.allocate(2 * Long.BYTES + Integer.BYTES)
                        .putLong(upTo.value())
                        .putLong(freedBytes)
                        .putInt(begun)
                        .array());
    }
}
