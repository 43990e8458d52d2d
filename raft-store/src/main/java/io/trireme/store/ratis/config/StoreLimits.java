package io.trireme.store.ratis.config;

/**
 * The limits of one member. At a limit, calls are rejected and nothing grows further. The limits on
 * entries in flight and on waiting calls apply to virtual and to platform threads separately.
 *
 * @param entryBytesMax the largest log entry, and so about the largest transaction
 * @param entryTransactionsMax transactions in one log entry
 * @param pipelineDepthMin entries that may be in flight however short a round trip is; at most
 *     {@link #PIPELINE_DEPTH_MAX}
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
        int pipelineDepthMin,
        int waitingMax,
        long waitingBytesMax,
        long snapshotEntries,
        long snapshotBytes,
        long blockCacheBytes,
        long writeBufferBytes,
        int watchEvents,
        long watchBytes) {
    /** The number of entries in flight over the longest round trips. */
    public static final int PIPELINE_DEPTH_MAX = 8;

    private static final int MEBI = 1 << 20;

    public static final StoreLimits DEFAULT =
            new StoreLimits(
                    4 * MEBI,
                    512,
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
                || pipelineDepthMin < 1
                || pipelineDepthMin > PIPELINE_DEPTH_MAX
                || waitingMax < 1
                || waitingBytesMax < entryBytesMax
                || snapshotEntries < 1
                || snapshotBytes < 1
                || watchEvents < 1) {
            throw new IllegalArgumentException(
                    "a limit of the store is out of range: see StoreLimits");
        }
    }

    /** For tests of snapshots, which would otherwise need many entries. */
    public StoreLimits withSnapshotEntries(long entries) {
        return with(pipelineDepthMin, entries, snapshotBytes);
    }

    /** As {@link #withSnapshotEntries}. */
    public StoreLimits withSnapshotBytes(long bytes) {
        return with(pipelineDepthMin, snapshotEntries, bytes);
    }

    /** For tests of pipelining, which would otherwise need a slow network. */
    public StoreLimits withPipelineDepthMin(int depth) {
        return with(depth, snapshotEntries, snapshotBytes);
    }

    private StoreLimits with(int depth, long entries, long bytes) {
        return new StoreLimits(
                entryBytesMax,
                entryTransactionsMax,
                depth,
                waitingMax,
                waitingBytesMax,
                entries,
                bytes,
                blockCacheBytes,
                writeBufferBytes,
                watchEvents,
                watchBytes);
    }
}
