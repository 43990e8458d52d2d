package io.trireme.controllers.workload;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.api.pod.PodStates;

import java.util.Map;

/**
 * The marks of a pod that is being moved to another node. The value of each is the pod's uid, so a
 * copy in a template or in another pod marks nothing.
 */
public final class MovingPods {
    /** The pod's ReplicaSet starts a replacement beside it. */
    public static final String SURGING = "trireme.io/surging";

    /** Services treat the pod as terminating, so that it gets no new connection once it stops. */
    public static final String DRAINING = "trireme.io/draining";

    private MovingPods() {}

    public static boolean isSurging(Pod pod) {
        return has(pod, SURGING);
    }

    public static boolean isDraining(Pod pod) {
        return has(pod, DRAINING);
    }

    public static boolean isMoving(Pod pod) {
        return isSurging(pod) || isDraining(pod);
    }

    /** Whether Services should stop sending new connections to a pod. */
    public static boolean isLeaving(Pod pod) {
        return PodStates.terminating(pod) || isDraining(pod);
    }

    private static boolean has(Pod pod, String annotation) {
        Map<String, String> annotations = pod.getMetadata().getAnnotations();
        String mark = annotations == null ? null : annotations.get(annotation);
        return mark != null && mark.equals(pod.getMetadata().getUid()) && PodStates.active(pod);
    }
}
