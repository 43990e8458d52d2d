package io.trireme.controllers.horizontalpodautoscaler;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.autoscaling.v1.Scale;
import io.fabric8.kubernetes.api.model.autoscaling.v2.HorizontalPodAutoscaler;
import io.trireme.api.pod.PodStates;
import io.trireme.controllers.workload.Counts;
import io.trireme.controllers.workload.ReconcileTime;

import java.time.Instant;
import java.util.List;

/**
 * An autoscaler and its target, as they are.
 *
 * @param pods that the target's selector selects; only metrics need them
 * @param time the steady clock times windows and periods, the wall clock the starts of pods
 */
record Observation(
        HorizontalPodAutoscaler autoscaler,
        Scale scale,
        List<Pod> pods,
        AutoscalerConfig config,
        ReconcileTime time) {
    Observation withPods(List<Pod> selected) {
        return new Observation(autoscaler, scale, selected, config, time);
    }

    Instant now() {
        return time.now();
    }

    /** Replicas that the target wants now. */
    int current() {
        return scale.getSpec() == null ? 0 : Counts.orZero(scale.getSpec().getReplicas());
    }

    /** Replicas that the target has. */
    int present() {
        return scale.getStatus() == null ? 0 : Counts.orZero(scale.getStatus().getReplicas());
    }

    int min() {
        Integer min = autoscaler.getSpec().getMinReplicas();
        return min == null ? 1 : min;
    }

    int max() {
        return autoscaler.getSpec().getMaxReplicas();
    }

    /** Whether metrics decide: not for a target that is switched off or out of bounds. */
    boolean needsMetrics() {
        return current() != 0 && current() >= min() && current() <= max();
    }

    Tolerance tolerance() {
        return Tolerance.of(autoscaler.getSpec().getBehavior(), config.tolerance());
    }

    int readyPods() {
        return (int)
                pods.stream()
                        .filter(pod -> PodStates.phase(pod).equals("Running"))
                        .filter(PodStates::ready)
                        .count();
    }
}
