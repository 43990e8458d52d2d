package io.trireme.controllers.replicaset;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.trireme.api.pod.PodStates;
import io.trireme.controllers.workload.DeletionRanking;
import io.trireme.controllers.workload.MovingPods;

import java.time.Instant;
import java.util.List;

/**
 * How far a ReplicaSet is from its wanted replicas.
 *
 * @param create how many pods to create now
 * @param delete which pods to delete now
 * @param difference active pods less wanted ones, which may be more than one step covers
 */
record ReplicaSetPlan(int create, List<Pod> delete, int difference) {
    /** Pods created or deleted in one step; the rest follows when the cache shows these. */
    static final int BURST_MAX = 500;

    ReplicaSetPlan {
        delete = List.copyOf(delete);
    }

    /**
     * Plans from the pods the set owns. It has one more while one of them is moving.
     *
     * @param related pods of all sets of the same owner, for the deletion order
     */
    static ReplicaSetPlan of(ReplicaSet set, List<Pod> owned, List<Pod> related, Instant now) {
        if (set.getMetadata().getDeletionTimestamp() != null) {
            return new ReplicaSetPlan(0, List.of(), 0);
        }
        List<Pod> active = owned.stream().filter(PodStates::active).toList();
        int surge = wanted(set) > 0 && active.stream().anyMatch(MovingPods::isSurging) ? 1 : 0;
        int difference = active.size() - wanted(set) - surge;
        if (difference < 0) {
            return new ReplicaSetPlan(Math.min(-difference, BURST_MAX), List.of(), difference);
        }
        if (difference == 0) {
            return new ReplicaSetPlan(0, List.of(), 0);
        }
        List<Pod> neighbours = related.stream().filter(PodStates::active).toList();
        return new ReplicaSetPlan(
                0,
                DeletionRanking.choose(active, neighbours, Math.min(difference, BURST_MAX), now),
                difference);
    }

    static int wanted(ReplicaSet set) {
        Integer replicas = set.getSpec().getReplicas();
        return replicas == null ? 1 : replicas;
    }
}
