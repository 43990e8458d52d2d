package io.trireme.apiserver.registry.read;

import io.trireme.store.Revision;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * The time for which the watch cache still serves lists at a compacted revision. A client in the
 * middle of a list can finish it, and a continue token expires even if its resource never changes.
 * The time starts when a list first meets the compaction.
 */
final class CompactionGrace {
    /** The period at which Kubernetes' cache polls for compactions. */
    private static final Duration GRACE = Duration.ofSeconds(15);

    private final LongSupplier nanoTime;

    // Guarded by this. Revisions from expired up to pending are in their grace period.
    private Revision expired = Revision.ZERO;
    private Revision pending = Revision.ZERO;
    private long pendingSince;

    CompactionGrace(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Whether a revision below the store's compact revision may still be listed. */
    synchronized boolean covers(Revision revision, Revision compacted) {
        long now = nanoTime.getAsLong();
        if (now - pendingSince >= GRACE.toNanos()) {
            expired = pending;
        }
        if (expired.equals(pending) && compacted.isAfter(pending)) {
            pending = compacted;
            pendingSince = now;
        }
        return !expired.isAfter(revision);
    }
}
