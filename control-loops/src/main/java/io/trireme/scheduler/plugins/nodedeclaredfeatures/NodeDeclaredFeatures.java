package io.trireme.scheduler.plugins.nodedeclaredfeatures;

import static io.trireme.scheduler.framework.ClusterEvent.Action.UPDATE;
import static io.trireme.scheduler.framework.Fields.orEmpty;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerRestartRule;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.trireme.scheduler.framework.CycleState;
import io.trireme.scheduler.framework.NodeInfo;
import io.trireme.scheduler.framework.Plugin;
import io.trireme.scheduler.framework.PodInfo;
import io.trireme.scheduler.framework.PreFilterResult;
import io.trireme.scheduler.framework.QueueingHint;
import io.trireme.scheduler.framework.Status;

import java.util.ArrayList;
import java.util.List;

/** Keeps a pod off nodes that do not declare the kubelet features it needs (KEP-5328). */
public final class NodeDeclaredFeatures implements Plugin.PreFilter, Plugin.Filter {
    private static final CycleState.Key<List<String>> REQUIRED =
            new CycleState.Key<>("PreFilterNodeDeclaredFeatures");
    private static final Status MISSING =
            Status.unresolvable("node(s) didn't match Pod's required features");

    @Override
    public PreFilterResult preFilter(CycleState state, PodInfo pod) {
        PodSpec spec = pod.spec();
        var required = new ArrayList<String>();
        if (Boolean.TRUE.equals(spec.getHostNetwork())
                && Boolean.FALSE.equals(spec.getHostUsers())) {
            required.add("UserNamespacesHostNetworkSupport");
        }
        if (restartsAll(spec.getContainers()) || restartsAll(spec.getInitContainers())) {
            required.add("RestartAllContainersOnContainerExits");
        }
        if (required.isEmpty()) {
            return PreFilterResult.SKIP;
        }
        state.write(REQUIRED, required);
        return PreFilterResult.SUCCESS;
    }

    private static boolean restartsAll(List<Container> containers) {
        for (Container container : orEmpty(containers)) {
            for (ContainerRestartRule rule : orEmpty(container.getRestartPolicyRules())) {
                if ("RestartAllContainers".equals(rule.getAction())) {
                    return true;
                }
            }
        }
        return false;
    }

    @Override
    public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
        return declared(node.node()).containsAll(state.read(REQUIRED)) ? Status.SUCCESS : MISSING;
    }

    private static List<String> declared(Node node) {
        return node.getStatus() == null
                ? List.of()
                : orEmpty(node.getStatus().getDeclaredFeatures());
    }

    @Override
    public List<QueueingHint<?>> queueingHints() {
        return List.of(
                QueueingHint.on(Node.class, UPDATE)
                        .when((_, event) -> event.changes(NodeDeclaredFeatures::declared)));
    }
}
