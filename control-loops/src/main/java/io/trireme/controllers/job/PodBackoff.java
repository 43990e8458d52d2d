package io.trireme.controllers.job;

import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.api.pod.PodStates;
import io.trireme.api.pod.Timestamps;
import io.trireme.controllers.workload.Counts;
import io.trireme.controllers.workload.ReconcileTime;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * How long a Job waits before it replaces failed pods: 10 s after the first failure since its last
 * success, twice as long after each further one, 10 min at most. Failed pods may be deleted, so the
 * controller carries this from step to step; a new one begins with the pods that are left.
 *
 * @param failures when pods failed since the last success, by uid; times are the steady clock's
 * @param lastSuccess the earliest possible time if there is none
 */
record PodBackoff(SortedMap<String, Instant> failures, Instant lastSuccess) {
    static final PodBackoff NONE = new PodBackoff(new TreeMap<>(), Instant.MIN);

    private static final Duration FIRST = Duration.ofSeconds(10);
    private static final Duration LONGEST = Duration.ofMinutes(10);

    /** More failures than these make no wait longer. */
    private static final int FAILURES_MAX = 8;

    PodBackoff {
        failures = Collections.unmodifiableSortedMap(failures);
    }

    /** With what these pods show, which may be known already. */
    PodBackoff with(List<Pod> succeeded, List<Pod> failed, ReconcileTime time) {
        Instant success =
                succeeded.stream()
                        .map(PodBackoff::endedAt)
                        .map(time::steady)
                        .max(Comparator.naturalOrder())
                        .filter(lastSuccess::isBefore)
                        .orElse(lastSuccess);
        var all = new TreeMap<>(failures);
        for (Pod pod : failed) {
            all.put(pod.getMetadata().getUid(), time.steady(endedAt(pod)));
        }
        all.values().removeIf(at -> !at.isAfter(success));
        while (all.size() > FAILURES_MAX) {
            all.remove(Collections.min(all.entrySet(), Map.Entry.comparingByValue()).getKey());
        }
        return new PodBackoff(all, success);
    }

    /** How much longer to wait; zero when pods may be created. */
    Duration remaining(Instant now) {
        return failures.isEmpty()
                ? Duration.ZERO
                : remaining(failures.size(), Collections.max(failures.values()), now);
    }

    /** How much longer an index waits whose last pod failed; each index has its own back-off. */
    static Duration remaining(Pod lastFailed, ReconcileTime time) {
        return remaining(
                JobPods.allFailures(lastFailed) + 1, time.steady(endedAt(lastFailed)), time.now());
    }

    private static Duration remaining(long failures, Instant last, Instant now) {
        Duration backoff = FIRST.multipliedBy(1L << Math.min(failures - 1, FAILURES_MAX));
        Duration left =
                Duration.between(
                        now, last.plus(backoff.compareTo(LONGEST) < 0 ? backoff : LONGEST));
        return left.isPositive() ? left : Duration.ZERO;
    }

    /**
     * When a pod ended: its last container did, or else it stopped to be ready, or else was
     * deleted. One that shows none of it never ran, and counts from its creation.
     */
    static Instant endedAt(Pod pod) {
        return containersEnded(pod)
                .or(() ->
                        PodStates.condition(pod, "Ready")
                                .filter(ready -> "False".equals(ready.getStatus()))
                                .flatMap(ready -> Timestamps.parse(ready.getLastTransitionTime())))
                .or(() -> deleted(pod))
                .or(() -> Timestamps.parse(pod.getMetadata().getCreationTimestamp()))
                .orElse(Instant.EPOCH);
    }

    private static Optional<Instant> containersEnded(Pod pod) {
        Collection<ContainerStatus> statuses =
                pod.getStatus() == null || pod.getStatus().getContainerStatuses() == null
                        ? List.of()
                        : pod.getStatus().getContainerStatuses();
        List<Instant> ends = statuses.stream().flatMap(one -> ended(one).stream()).toList();
        return ends.size() < statuses.size()
                ? Optional.empty()
                : ends.stream().max(Comparator.naturalOrder());
    }

    private static Optional<Instant> ended(ContainerStatus status) {
        return status.getState() == null || status.getState().getTerminated() == null
                ? Optional.empty()
                : Timestamps.parse(status.getState().getTerminated().getFinishedAt());
    }

    private static Optional<Instant> deleted(Pod pod) {
        long grace = Counts.orZero(pod.getMetadata().getDeletionGracePeriodSeconds());
        return Timestamps.parse(pod.getMetadata().getDeletionTimestamp())
                .map(at -> at.minus(Timestamps.seconds(grace)));
    }
}
