package io.trireme.scheduler.plugins.nodeunschedulable;

import static io.trireme.scheduler.framework.ClusterEvent.Action.UPDATE;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Taint;
import io.trireme.api.pod.Tolerations;
import io.trireme.scheduler.framework.CycleState;
import io.trireme.scheduler.framework.NodeInfo;
import io.trireme.scheduler.framework.Plugin;
import io.trireme.scheduler.framework.PodInfo;
import io.trireme.scheduler.framework.QueueingHint;
import io.trireme.scheduler.framework.Status;

import java.util.List;

/** Keeps pods off cordoned nodes, unless they tolerate the node's taint. */
public final class NodeUnschedulable implements Plugin.Filter, Plugin.NodeLocal {
    private static final Taint TAINT =
            new Taint(Tolerations.NO_SCHEDULE, "node.kubernetes.io/unschedulable", null, "");
    private static final Status CORDONED = Status.unresolvable("node(s) were unschedulable");

    @Override
    public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
        return isCordoned(node.node()) && !Tolerations.tolerate(pod.pod(), TAINT)
                ? CORDONED
                : Status.SUCCESS;
    }

    private static boolean isCordoned(Node node) {
        return node.getSpec() != null && Boolean.TRUE.equals(node.getSpec().getUnschedulable());
    }

    @Override
    public Object signature(PodInfo pod) {
        return Tolerations.tolerate(pod.pod(), TAINT);
    }

    @Override
    public List<QueueingHint<?>> queueingHints() {
        return List.of(
                QueueingHint.on(Node.class, UPDATE)
                        .when((_, event) ->
                                event.changes(NodeUnschedulable::isCordoned)
                                        && !isCordoned(event.object())));
    }
}
