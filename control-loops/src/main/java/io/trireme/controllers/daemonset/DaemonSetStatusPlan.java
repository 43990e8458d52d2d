package io.trireme.controllers.daemonset;

import static io.trireme.controllers.workload.Counts.omitZero;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.DaemonSet;
import io.fabric8.kubernetes.api.model.apps.DaemonSetStatus;
import io.fabric8.kubernetes.api.model.apps.DaemonSetStatusBuilder;
import io.trireme.api.pod.PodStates;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A DaemonSet's status: nodes are counted, each by its first pod.
 *
 * @param status as it should be
 * @param lookAgain when the next ready pod becomes available, which no event will tell
 */
record DaemonSetStatusPlan(DaemonSetStatus status, Optional<Duration> lookAgain) {
    /**
     * @param collisionCount for the names of revisions
     */
    static DaemonSetStatusPlan of(DaemonSetState state, int collisionCount, Instant now) {
        List<Pod> placed = new ArrayList<>();
        int misplaced = 0;
        for (var entry : state.places().entrySet()) {
            List<Pod> pods = state.pods(entry.getKey());
            if (pods.isEmpty()) {
                continue;
            }
            if (entry.getValue().start()) {
                placed.add(pods.getFirst());
            } else {
                misplaced++;
            }
        }
        List<Pod> ready = placed.stream().filter(PodStates::serves).toList();
        int available = (int) ready.stream().filter(pod -> state.available(pod, now)).count();
        DaemonSet set = state.set();
        DaemonSetStatus status =
                new DaemonSetStatusBuilder(
                                set.getStatus() == null ? new DaemonSetStatus() : set.getStatus())
                        .withObservedGeneration(set.getMetadata().getGeneration())
                        .withDesiredNumberScheduled(state.desired())
                        .withCurrentNumberScheduled(placed.size())
                        .withNumberMisscheduled(misplaced)
                        .withUpdatedNumberScheduled(
                                omitZero((int) placed.stream().filter(state::upToDate).count()))
                        .withNumberReady(ready.size())
                        .withNumberAvailable(omitZero(available))
                        .withNumberUnavailable(omitZero(state.desired() - available))
                        .withCollisionCount(omitZero(collisionCount))
                        .build();
        return new DaemonSetStatusPlan(
                status, PodStates.nextAvailable(ready, state.minReady(), now));
    }

    /** Whether the set's stored status differs. */
    boolean differs(DaemonSet set) {
        return !status.equals(set.getStatus());
    }
}
