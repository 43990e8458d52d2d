package io.trireme.node.kubelet.pod;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.api.pod.PodOrigin;

/** The importance of a pod to its node. */
public final class PodPriority {
    /** The label of the objects that {@code trireme check} creates. */
    public static final String CHECK_LABEL = "trireme.io/check";

    private static final int SYSTEM_CRITICAL = 2_000_000_000;

    private PodPriority() {}

    /** No API server has resolved a static pod's class, so the built-in classes are known here. */
    public static int of(Pod pod) {
        if (pod.getSpec().getPriority() != null) {
            return pod.getSpec().getPriority();
        }
        return switch (requireNonNullElse(pod.getSpec().getPriorityClassName(), "")) {
            case "system-node-critical" -> SYSTEM_CRITICAL + 1000;
            case "system-cluster-critical" -> SYSTEM_CRITICAL;
            default -> 0;
        };
    }

    public static boolean isSystemCritical(Pod pod) {
        return of(pod) >= SYSTEM_CRITICAL;
    }

    /**
     * A check's static pod cannot set {@code preemptionPolicy}: the API would reject its mirror.
     */
    static boolean mayPreempt(Pod pod) {
        return isCritical(pod) && !pod.getMetadata().getLabels().containsKey(CHECK_LABEL);
    }

    /** A critical pod is never evicted, and is admitted under pressure. */
    public static boolean isCritical(Pod pod) {
        return isSystemCritical(pod) || PodOrigin.isStatic(pod);
    }
}
