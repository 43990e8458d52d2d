package io.trireme.scheduler.plugins.nodeports;

import static io.trireme.scheduler.framework.ClusterEvent.Action.DELETE;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.scheduler.framework.CycleState;
import io.trireme.scheduler.framework.HostPort;
import io.trireme.scheduler.framework.NodeInfo;
import io.trireme.scheduler.framework.Plugin;
import io.trireme.scheduler.framework.PodInfo;
import io.trireme.scheduler.framework.PreFilterResult;
import io.trireme.scheduler.framework.QueueingHint;
import io.trireme.scheduler.framework.Status;

import java.util.List;

/** Gives each host port of a node to one pod. */
public final class NodePorts implements Plugin.PreFilter, Plugin.Filter, Plugin.NodeLocal {
    private static final Status TAKEN =
            Status.unschedulable("node(s) didn't have free ports for the requested pod ports");

    @Override
    public PreFilterResult preFilter(CycleState state, PodInfo pod) {
        return pod.hostPorts().isEmpty() ? PreFilterResult.SKIP : PreFilterResult.SUCCESS;
    }

    @Override
    public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
        return conflicts(pod, node.usedPorts()) ? TAKEN : Status.SUCCESS;
    }

    private static boolean conflicts(PodInfo pod, List<HostPort> usedPorts) {
        return usedPorts.stream()
                .anyMatch(used -> pod.hostPorts().stream().anyMatch(used::conflictsWith));
    }

    @Override
    public Object signature(PodInfo pod) {
        return pod.hostPorts();
    }

    @Override
    public List<QueueingHint<?>> queueingHints() {
        return List.of(
                QueueingHint.on(Pod.class, DELETE)
                        .when((pod, event) ->
                                conflicts(pod, HostPort.of(event.object().getSpec()))));
    }
}
