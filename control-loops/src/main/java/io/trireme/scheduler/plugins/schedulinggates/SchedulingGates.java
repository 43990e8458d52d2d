package io.trireme.scheduler.plugins.schedulinggates;

import static io.trireme.scheduler.framework.Fields.orEmpty;

import io.fabric8.kubernetes.api.model.PodSchedulingGate;
import io.trireme.scheduler.framework.Plugin;
import io.trireme.scheduler.framework.PodInfo;
import io.trireme.scheduler.framework.Status;

import java.util.List;
import java.util.stream.Collectors;

/** Keeps pods with scheduling gates out of the active queue. */
public final class SchedulingGates implements Plugin.PreEnqueue {
    @Override
    public Status preEnqueue(PodInfo pod) {
        List<PodSchedulingGate> gates = orEmpty(pod.spec().getSchedulingGates());
        if (gates.isEmpty()) {
            return Status.SUCCESS;
        }
        return Status.unresolvable(
                gates.stream()
                        .map(PodSchedulingGate::getName)
                        .collect(Collectors.joining(" ", "waiting for scheduling gates: [", "]")));
    }
}
