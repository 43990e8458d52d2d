package io.trireme.store.ratis.config;

/**
 * The limits of one member. At a limit, calls are rejected and nothing grows further. The limits on
 * entries in flight and on waiting calls apply to virtual and to platform threads separately.
 *
 * @param entryBytesMax the largest log entry, and so about the largest transaction
 * @param entryTransactionsMax transactions in one log entry
 * @param entriesInFlightMax entries that this member has proposed without a response yet
 * @param groupsInFlightMax log entries in flight on the leader, each a batch of all members'
 *     proposals
 * @param waitingMax calls that wait for their entry to be proposed
 * @param waitingBytesMax bytes of those calls
 * @param snapshotEntries the number of log entries after which a snapshot is taken and the log
 *     purged
 * @param snapshotBytes the same in bytes; the first limit reached applies
 * @param blockCacheBytes RocksDB's block cache
 * @param writeBufferBytes one RocksDB write buffer; there may be four under heavy writes. Larger
 *     buffers make compactions write less
 * @param watchEvents recent events that are kept in memory for watches
 * @param watchBytes bytes of those events
 */
public record StoreLimits(
        int entryBytesMax,
        int entryTransactionsMax,
        int entriesInFlightMax,
        int groupsInFlightMax,
        int waitingMax,
        long waitingBytesMax,
        long snapshotEntries,
        long snapshotBytes,
        long blockCacheBytes,
        long writeBufferBytes,
        int watchEvents,
        long watchBytes) {
    private static final int MEBI = 1 << 20;

    public static final StoreLimits DEFAULT =
            new StoreLimits(
                    4 * MEBI,
                    512,
                    1,
                    1,
                    20_000,
                    64L * MEBI,
                    20_000,
                    256L * MEBI,
                    32L * MEBI,
                    32L * MEBI,
                    16_384,
                    16L * MEBI);

    public StoreLimits {
        if (entryBytesMax < 64 << 10
                || entryTransactionsMax < 1
                || entriesInFlightMax < 1
                || groupsInFlightMax < 1
                || waitingMax < 1
                || waitingBytesMax < entryBytesMax
                || snapshotEntries < 1
                || snapshotBytes < 1
                || watchEvents < 1) {
            throw new IllegalArgumentException(
                    "a limit of the store is too small: see StoreLimits");
        }
    }

    /** For tests of snapshots, which would otherwise need many entries. */
    public StoreLimits withSnapshotEntries(long entries) {
        return new StoreLimits(
                entryBytesMax,
                entryTransactionsMax,
                entriesInFlightMax,
                groupsInFlightMax,
                waitingMax,
                waitingBytesMax,
                entries,
                snapshotBytes,
                blockCacheBytes,
                writeBufferBytes,
                watchEvents,
                watchBytes);
    }

    /** As {@link #withSnapshotEntries}. */
    public StoreLimits withSnapshotBytes(long bytes) {
        return new StoreLimits(
                entryBytesMax,
                entryTransactionsMax,
                entriesInFlightMax,
                groupsInFlightMax,
                waitingMax,
                waitingBytesMax,
                snapshotEntries,
                bytes,
                blockCacheBytes,
                writeBufferBytes,
                watchEvents,
                watchBytes);
    }
}
