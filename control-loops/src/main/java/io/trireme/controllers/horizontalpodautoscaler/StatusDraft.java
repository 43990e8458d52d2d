package io.trireme.controllers.horizontalpodautoscaler;

import io.fabric8.kubernetes.api.model.autoscaling.v2.HorizontalPodAutoscaler;
import io.fabric8.kubernetes.api.model.autoscaling.v2.HorizontalPodAutoscalerCondition;
import io.fabric8.kubernetes.api.model.autoscaling.v2.HorizontalPodAutoscalerConditionBuilder;
import io.fabric8.kubernetes.api.model.autoscaling.v2.HorizontalPodAutoscalerStatus;
import io.fabric8.kubernetes.api.model.autoscaling.v2.HorizontalPodAutoscalerStatusBuilder;
import io.fabric8.kubernetes.api.model.autoscaling.v2.MetricStatus;
import io.trireme.api.pod.Timestamps;
import io.trireme.controllers.workload.ConditionFields;
import io.trireme.controllers.workload.Counts;

import java.time.Instant;
import java.util.List;

/** An autoscaler's status while one look at it goes on; one thread owns it. */
final class StatusDraft {
    private static final String ABLE_TO_SCALE = "AbleToScale";
    private static final String SCALING_ACTIVE = "ScalingActive";
    private static final String SCALING_LIMITED = "ScalingLimited";
    private static final ConditionFields<HorizontalPodAutoscalerCondition> CONDITIONS =
            new ConditionFields<>(
                    HorizontalPodAutoscalerCondition::getType,
                    HorizontalPodAutoscalerCondition::getStatus,
                    HorizontalPodAutoscalerCondition::getLastTransitionTime);

    private final HorizontalPodAutoscalerStatus status;
    private final Instant now;

    StatusDraft(HorizontalPodAutoscaler autoscaler, Instant now) {
        this.status =
                autoscaler.getStatus() == null
                        ? new HorizontalPodAutoscalerStatus()
                        : new HorizontalPodAutoscalerStatusBuilder(autoscaler.getStatus()).build();
        this.now = now;
    }

    void able(boolean holds, String reason, String message) {
        set(ABLE_TO_SCALE, holds, reason, message);
    }

    void active(boolean holds, String reason, String message) {
        set(SCALING_ACTIVE, holds, reason, message);
    }

    void limited(boolean holds, String reason, String message) {
        set(SCALING_LIMITED, holds, reason, message);
    }

    private void set(String type, boolean holds, String reason, String message) {
        String value = holds ? "True" : "False";
        status.setConditions(
                CONDITIONS.with(
                        status.getConditions(),
                        new HorizontalPodAutoscalerConditionBuilder()
                                .withType(type)
                                .withStatus(value)
                                .withLastTransitionTime(
                                        CONDITIONS.since(status.getConditions(), type, value, now))
                                .withReason(reason)
                                .withMessage(message)
                                .build()));
    }

    /** What was seen of the target and of each metric. */
    void observed(int current, List<MetricStatus> metrics) {
        status.setCurrentReplicas(Counts.omitZero(current));
        status.setCurrentMetrics(metrics);
    }

    void desired(int replicas) {
        status.setDesiredReplicas(replicas);
    }

    void scaled() {
        status.setLastScaleTime(Timestamps.format(now));
    }

    HorizontalPodAutoscalerStatus status() {
        return status;
    }
}
