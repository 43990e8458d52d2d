package io.trireme.controllers.spread;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentStatus;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.apps.ReplicaSetStatus;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetStatus;
import io.trireme.api.pod.PodStates;
import io.trireme.controllers.deployment.ReplicaBounds;
import io.trireme.controllers.workload.Owners;

import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * A ReplicaSet or a StatefulSet, as far as a move depends on it.
 *
 * @param uid of the pods' controller
 * @param subject the object that users know it by, which gets the Events
 * @param surges whether a replacement may start before the old pod stops
 * @param movable whether it is in no rollout, and lets the scheduler place pods
 */
record Workload(
        String uid,
        HasMetadata subject,
        int replicas,
        int available,
        boolean surges,
        boolean movable) {
    /**
     * @param deployment its controller, if that is a Deployment. Another controller may manage the
     *     pods' places itself
     */
    static Workload of(ReplicaSet set, Optional<Deployment> deployment) {
        int replicas = requireNonNullElse(set.getSpec().getReplicas(), 1);
        var status = requireNonNullElse(set.getStatus(), new ReplicaSetStatus());
        boolean rests =
                deployment
                        .map(one -> rests(one, replicas))
                        .orElse(Owners.controllerOf(set).isEmpty());
        return new Workload(
                set.getMetadata().getUid(),
                deployment.isPresent() ? deployment.get() : set,
                replicas,
                requireNonNullElse(status.getAvailableReplicas(), 0),
                deployment.map(one -> ReplicaBounds.of(one).maxSurge() > 0).orElse(true),
                rests
                        && isCurrent(set, status.getObservedGeneration())
                        && isScheduled(set.getSpec().getTemplate()));
    }

    /** With the strategy OnDelete, a person or an operator decides when a pod restarts. */
    static Workload of(StatefulSet set) {
        var status = requireNonNullElse(set.getStatus(), new StatefulSetStatus());
        var strategy = set.getSpec().getUpdateStrategy();
        return new Workload(
                set.getMetadata().getUid(),
                set,
                requireNonNullElse(set.getSpec().getReplicas(), 1),
                requireNonNullElse(status.getAvailableReplicas(), 0),
                false,
                (strategy == null || !"OnDelete".equals(strategy.getType()))
                        && Objects.equals(status.getCurrentRevision(), status.getUpdateRevision())
                        && isCurrent(set, status.getObservedGeneration())
                        && isScheduled(set.getSpec().getTemplate()));
    }

    private static boolean rests(Deployment deployment, int replicasOfSet) {
        var status = requireNonNullElse(deployment.getStatus(), new DeploymentStatus());
        return !requireNonNullElse(deployment.getSpec().getPaused(), false)
                && isCurrent(deployment, status.getObservedGeneration())
                && ReplicaBounds.of(deployment).desired() == replicasOfSet
                && Objects.equals(status.getReplicas(), status.getUpdatedReplicas());
    }

    private static boolean isCurrent(HasMetadata object, Long observed) {
        return object.getMetadata().getDeletionTimestamp() == null
                && Objects.equals(object.getMetadata().getGeneration(), observed);
    }

    private static boolean isScheduled(PodTemplateSpec template) {
        return requireNonNullElse(template.getSpec().getNodeName(), "").isEmpty();
    }

    /** Whether these are exactly the pods that it wants, and all of them are available. */
    boolean isComplete(List<Pod> pods) {
        return available == replicas
                && pods.size() == replicas
                && pods.stream().allMatch(Workload::counts);
    }

    static boolean counts(Pod pod) {
        return PodStates.active(pod) && PodStates.serves(pod);
    }
}
