package io.trireme.controllers.statefulset;

import static io.trireme.controllers.workload.Counts.omitZero;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetStatus;
import io.fabric8.kubernetes.api.model.apps.StatefulSetStatusBuilder;
import io.trireme.api.pod.PodStates;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * A StatefulSet's status.
 *
 * @param status as it should be
 * @param lookAgain when the next ready pod becomes available, which no event will tell
 */
record StatefulSetStatusPlan(StatefulSetStatus status, Optional<Duration> lookAgain) {
    /**
     * The ControllerRevisions that a status names.
     *
     * @param current what pods had before the update
     * @param update what they get
     */
    record Revisions(String current, String update, Integer collisionCount) {
        /** Those stored already: a set that goes away makes no new ones. */
        static Revisions stored(StatefulSet set) {
            StatefulSetStatus status = before(set);
            return new Revisions(
                    status.getCurrentRevision(),
                    status.getUpdateRevision(),
                    status.getCollisionCount());
        }
    }

    static StatefulSetStatusPlan of(
            StatefulSet set, Revisions revisions, Collection<Pod> pods, Instant now) {
        Duration minReady = StatefulSetState.minReady(set);
        List<Pod> ready = pods.stream().filter(PodStates::serves).toList();
        int available =
                (int) ready.stream().filter(pod -> PodStates.available(pod, minReady, now)).count();
        int updated = count(pods, revisions.update());
        int wanted = StatefulSetState.replicas(set);
        boolean complete =
                !StatefulSetState.updatesOnDelete(set)
                        && updated == wanted
                        && ready.size() == wanted
                        && pods.size() == wanted;
        StatefulSetStatus status =
                new StatefulSetStatusBuilder(before(set))
                        .withObservedGeneration(set.getMetadata().getGeneration())
                        .withReplicas(pods.size())
                        .withReadyReplicas(omitZero(ready.size()))
                        .withAvailableReplicas(available)
                        .withUpdatedReplicas(omitZero(updated))
                        .withCurrentReplicas(
                                omitZero(complete ? updated : count(pods, revisions.current())))
                        .withCurrentRevision(complete ? revisions.update() : revisions.current())
                        .withUpdateRevision(revisions.update())
                        .withCollisionCount(revisions.collisionCount())
                        .build();
        return new StatefulSetStatusPlan(status, PodStates.nextAvailable(ready, minReady, now));
    }

    /** Whether the set's stored status differs. */
    boolean differs(StatefulSet set) {
        return !status.equals(set.getStatus());
    }

    /** Pods of a revision that stay. */
    private static int count(Collection<Pod> pods, String revision) {
        return (int)
                pods.stream()
                        .filter(pod -> !PodStates.terminating(pod))
                        .filter(pod -> PodIdentity.revision(pod).equals(revision))
                        .count();
    }

    private static StatefulSetStatus before(StatefulSet set) {
        return set.getStatus() == null ? new StatefulSetStatus() : set.getStatus();
    }
}
