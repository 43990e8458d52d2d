package io.trireme.scheduler.plugins.nodename;

import io.trireme.scheduler.framework.CycleState;
import io.trireme.scheduler.framework.NodeInfo;
import io.trireme.scheduler.framework.Plugin;
import io.trireme.scheduler.framework.PodInfo;
import io.trireme.scheduler.framework.Status;

/** Restricts a pod with {@code spec.nodeName} to that node. */
public final class NodeName implements Plugin.Filter, Plugin.NodeLocal {
    private static final Status OTHER_NODE =
            Status.unresolvable("node(s) didn't match the requested node name");

    @Override
    public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
        return pod.nodeName().isEmpty() || pod.nodeName().equals(node.name())
                ? Status.SUCCESS
                : OTHER_NODE;
    }

    @Override
    public Object signature(PodInfo pod) {
        return pod.nodeName();
    }
}
