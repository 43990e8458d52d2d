package io.trireme.controllers.disruption;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.PodConditionBuilder;
import io.trireme.api.pod.PodStates;
import io.trireme.api.pod.Timestamps;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The condition DisruptionTarget of a pod that was to be evicted and then was not. Who writes it
 * deletes the pod next; if that fails, nobody else takes the condition back.
 */
final class StaleCondition {
    /** How long a pod may have the condition before it is being deleted. */
    static final Duration AGE_MAX = Duration.ofMinutes(2);

    private static final String TYPE = "DisruptionTarget";

    /** The kubelet's own; it may take as long as it likes to end the pod. */
    private static final String BY_KUBELET = "TerminationByKubelet";

    private StaleCondition() {}

    /** When the condition was set; empty if there is none, or it says why the pod ends. */
    static Optional<Instant> since(Pod pod) {
        if (PodStates.terminating(pod) || PodStates.finished(pod)) {
            return Optional.empty();
        }
        return PodStates.condition(pod, TYPE)
                .filter(one -> one.getStatus().equals("True"))
                .filter(one -> !BY_KUBELET.equals(one.getReason()))
                .flatMap(one -> Timestamps.parse(one.getLastTransitionTime()));
    }

    /** The pod with its condition taken back. */
    static Pod cleared(Pod pod, Instant now) {
        List<PodCondition> conditions =
                pod.getStatus().getConditions().stream()
                        .map(one -> one.getType().equals(TYPE) ? cleared(one, pod, now) : one)
                        .toList();
        return new PodBuilder(pod).editStatus().withConditions(conditions).endStatus().build();
    }

    private static PodCondition cleared(PodCondition condition, Pod pod, Instant now) {
        return new PodConditionBuilder()
                .withType(condition.getType())
                .withStatus("False")
                .withObservedGeneration(pod.getMetadata().getGeneration())
                .withLastTransitionTime(Timestamps.format(now))
                .build();
    }
}
