package io.trireme.scheduler.plugins.defaultpreemption;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.api.pod.PodStates;
import io.trireme.api.pod.Timestamps;
import io.trireme.scheduler.framework.PodInfo;

import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;

/**
 * A pod that may be preempted.
 *
 * @param started the end of time if it has not started
 * @param marked whether a scheduler has chosen it as a victim
 */
record Victim(PodInfo info, Instant started, boolean marked, boolean terminating) {
    static final String CONDITION = "DisruptionTarget";
    static final String REASON = "PreemptionByScheduler";

    /** Higher priority, then the earlier start. The key makes all leaders agree. */
    static final Comparator<Victim> MOST_IMPORTANT_FIRST =
            Comparator.comparingInt(Victim::priority)
                    .reversed()
                    .thenComparing(Victim::started)
                    .thenComparing(victim -> victim.info().key());

    /**
     * @param latest the newest known state under the pod's name, which the snapshot may lack
     */
    static Victim of(PodInfo info, Optional<Pod> latest) {
        return latest.filter(pod -> info.uid().equals(pod.getMetadata().getUid()))
                .map(pod ->
                        new Victim(
                                info,
                                startTime(pod),
                                isMarked(pod),
                                PodStates.terminating(pod) || PodStates.finished(pod)))
                .orElseGet(() -> new Victim(info, startTime(info.pod()), true, true));
    }

    private static Instant startTime(Pod pod) {
        return Optional.ofNullable(pod.getStatus())
                .flatMap(status -> Timestamps.parse(status.getStartTime()))
                .orElse(Instant.MAX);
    }

    private static boolean isMarked(Pod pod) {
        return PodStates.condition(pod, CONDITION)
                .filter(one -> "True".equals(one.getStatus()) && REASON.equals(one.getReason()))
                .isPresent();
    }

    int priority() {
        return info.priority();
    }

    boolean isTerminatingByPreemption() {
        return marked && terminating;
    }
}
