package io.trireme.controllers.workload;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatusBuilder;
import io.trireme.api.pod.PodStates;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The correction of pods' ready times for clock steps, so that minReadySeconds survives them. */
public final class ReadyTimes {
    private ReadyTimes() {}

    /**
     * The pods, each ready since the time that gives its true age on the present wall clock. They
     * are for planning; their status must not be written.
     */
    public static List<Pod> corrected(List<Pod> pods, Integer minReadySeconds, ReconcileTime time) {
        return Counts.orZero(minReadySeconds) == 0
                ? pods
                : pods.stream().map(pod -> corrected(pod, time)).toList();
    }

    private static Pod corrected(Pod pod, ReconcileTime time) {
        Optional<Instant> stored = PodStates.readySince(pod);
        if (stored.isEmpty()) {
            return pod;
        }
        Instant since = time.wall().minus(Duration.between(time.steady(stored.get()), time.now()));
        if (Duration.between(stored.get(), since).abs().toSeconds() == 0) {
            return pod;
        }
        var status =
                new PodStatusBuilder(pod.getStatus())
                        .editMatchingCondition(condition -> "Ready".equals(condition.getType()))
                        .withLastTransitionTime(since.toString())
                        .endCondition()
                        .build();
        return new Pod(
                pod.getApiVersion(), pod.getKind(), pod.getMetadata(), pod.getSpec(), status);
    }
}
