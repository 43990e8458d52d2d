package io.trireme.store.ratis.leader;

import java.util.concurrent.TimeUnit;

/**
 * The timeout of one attempt to commit an entry, which grows with the entry's size.
 *
 * <p>Each retry appends and replicates another copy, behind the first. With a fixed timeout, an
 * entry that needs longer would time out in every attempt while its copies fill the log.
 */
final class AttemptLimit {
    /** The slowest replication that is expected: 8 s for an entry of 4 MiB. */
    private static final long BYTES_PER_SECOND_MIN = 512 << 10;

    private AttemptLimit() {}

    /**
     * @param baseNanos the timeout of a small entry
     */
    static long nanos(long baseNanos, long sizeBytes) {
        return baseNanos + TimeUnit.SECONDS.toNanos(sizeBytes / BYTES_PER_SECOND_MIN);
    }
}
