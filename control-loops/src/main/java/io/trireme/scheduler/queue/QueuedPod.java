package io.trireme.scheduler.queue;

import io.trireme.scheduler.framework.PodInfo;

import java.util.Set;

/** A pending pod and the history of its attempts. Only the queue changes it. */
public final class QueuedPod {
    enum Place {
        ACTIVE,
        BACKOFF,
        UNSCHEDULABLE,
        GATED,
        IN_FLIGHT
    }

    final QueuePlugins profile;
    final long firstQueuedNanos;
    PodInfo pod;
    Place place = Place.IN_FLIGHT;
    Set<String> rejectedBy = Set.of();
    int attempts;

    /** Orders pods that the sort plugin finds equal; unique. */
    long sequence;

    long backoffEndNanos;
    long parkedNanos;

    /** Whether the last attempt ended in an error, whose backoff is never cut short. */
    boolean failed;

    QueuedPod(PodInfo pod, QueuePlugins profile, long nowNanos, long sequence) {
        this.pod = pod;
        this.profile = profile;
        this.firstQueuedNanos = nowNanos;
        this.backoffEndNanos = nowNanos;
        this.sequence = sequence;
    }

    public PodInfo pod() {
        return pod;
    }

    public int attempts() {
        return attempts;
    }

    public long firstQueuedNanos() {
        return firstQueuedNanos;
    }
}
