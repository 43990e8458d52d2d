package io.trireme.scheduler.plugins.dynamicresources;

import io.trireme.scheduler.framework.CycleState;
import io.trireme.scheduler.framework.Diagnosis;
import io.trireme.scheduler.framework.Fields;
import io.trireme.scheduler.framework.Plugin;
import io.trireme.scheduler.framework.PodInfo;
import io.trireme.scheduler.framework.PostFilterResult;
import io.trireme.scheduler.framework.PreFilterResult;
import io.trireme.scheduler.framework.Status;

/**
 * Keeps a pod with resource claims Pending: it would start without its devices. For other pods it
 * adds the same text to a failure message as Kubernetes' plugin of this name.
 */
public final class DynamicResources implements Plugin.PreFilter, Plugin.PostFilter {
    private static final PreFilterResult UNSUPPORTED =
            PreFilterResult.of(
                    Status.unresolvable(
                            "pod has spec.resourceClaims, but this scheduler does not support"
                                    + " dynamic resource allocation"));

    @Override
    public PreFilterResult preFilter(CycleState state, PodInfo pod) {
        return hasClaims(pod) ? UNSUPPORTED : PreFilterResult.SKIP;
    }

    @Override
    public PostFilterResult postFilter(CycleState state, PodInfo pod, Diagnosis diagnosis) {
        if (hasClaims(pod)) {
            return PostFilterResult.of(Status.unresolvable());
        }
        // Kubernetes' plugin misses its cycle state if an earlier PreFilter ended the cycle.
        boolean endedEarly =
                diagnosis.rejectedByPreFilter()
                        && diagnosis.otherNodes().code() != Status.Code.UNSCHEDULABLE;
        return PostFilterResult.of(
                endedEarly
                        ? Status.unresolvable("not found")
                        : Status.unschedulable("no new claims to deallocate"));
    }

    private static boolean hasClaims(PodInfo pod) {
        return !Fields.orEmpty(pod.spec().getResourceClaims()).isEmpty();
    }
}
