package io.trireme.election;

import io.fabric8.kubernetes.api.model.coordination.v1.Lease;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;

/**
 * The Lease as one candidate has seen it, and from when on it is free. Pure: times are nanoseconds
 * of the candidate's own monotonic clock, never those that others wrote into the Lease.
 */
final class ObservedLease {
    private final long overdueNanos;
    private Optional<Lease> lease = Optional.empty();
    private long changedAt;
    private String lastHolder = "";

    /** The identity of a holder whose process is known to have ended; empty for none. */
    private String ended = "";

    private long endedAt;

    /** The first report against the present holder since its last write. */
    private Optional<Suspicion> suspicion = Optional.empty();

    private record Suspicion(TakeoverCause cause, long at) {}

    /**
     * @param overdue how long the Lease of a suspected holder must have been unchanged
     */
    ObservedLease(Duration overdue, long now) {
        this.overdueNanos = overdue.toNanos();
        this.changedAt = now;
    }

    /**
     * @param seen empty when there is none
     * @return whether it has changed
     */
    boolean see(Optional<Lease> seen, long now) {
        // Only what the holder writes counts: a label set by someone else prolongs no lease.
        boolean changed = !Objects.equals(lease.map(Lease::getSpec), seen.map(Lease::getSpec));
        if (changed) {
            changedAt = now;
            suspicion = Optional.empty();
        }
        lease = seen;
        if (!holder().isEmpty()) {
            lastHolder = holder();
        }
        return changed;
    }

    /** The holder of this identity has ended: its lease need not be waited out. */
    void end(String identity, long now) {
        ended = identity;
        endedAt = now;
    }

    /** The holder of this identity is silent or unhealthy. */
    void suspect(String identity, TakeoverCause cause, long now) {
        if (identity.equals(holder()) && suspicion.isEmpty()) {
            suspicion = Optional.of(new Suspicion(cause, now));
        }
    }

    /** From when on nobody holds it, if it does not change meanwhile. */
    long freeAt() {
        if (holder().isEmpty()) {
            return changedAt;
        }
        if (holder().equals(ended)) {
            return endedAt;
        }
        long unchangedNanos = LeaseRecords.duration(lease.orElseThrow()).toNanos();
        if (suspicion.isPresent()) {
            long reportedNanos = suspicion.get().at() - changedAt;
            unchangedNanos = Math.min(unchangedNanos, Math.max(reportedNanos, overdueNanos));
        }
        return changedAt + unchangedNanos;
    }

    /** What was reported of the present holder. */
    Optional<TakeoverCause> takeoverCause() {
        return !holder().isEmpty() && holder().equals(ended)
                ? Optional.of(TakeoverCause.EXITED)
                : suspicion.map(Suspicion::cause);
    }

    /** Absent when the server said so, or before the first look. */
    Optional<Lease> lease() {
        return lease;
    }

    /** When it was first seen in its present state. */
    long changedAt() {
        return changedAt;
    }

    /** The present holder's identity; empty for none. */
    String holder() {
        return lease.map(LeaseRecords::holder).orElse("");
    }

    /** The identity of the present holder, or of the last one before the lease was given back. */
    String lastHolder() {
        return lastHolder;
    }
}
