package io.trireme.scheduler.plugins.tainttoleration;

import static io.trireme.scheduler.framework.ClusterEvent.Action.UPDATE;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Taint;
import io.trireme.api.pod.Tolerations;
import io.trireme.scheduler.framework.CycleState;
import io.trireme.scheduler.framework.NodeInfo;
import io.trireme.scheduler.framework.Plugin;
import io.trireme.scheduler.framework.PodInfo;
import io.trireme.scheduler.framework.QueueingHint;
import io.trireme.scheduler.framework.Scores;
import io.trireme.scheduler.framework.Status;

import java.util.List;

/** Keeps pods off nodes with taints they do not tolerate, and prefers fewer soft taints. */
public final class TaintToleration
        implements Plugin.Filter, Plugin.PreScore, Plugin.Score, Plugin.NodeLocal {
    private static final Status TAINTED = Status.unresolvable("node(s) had untolerated taint(s)");

    @Override
    public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
        return node.taints().isEmpty() || tolerates(pod, node.node()) ? Status.SUCCESS : TAINTED;
    }

    private static boolean tolerates(PodInfo pod, Node node) {
        return Tolerations.tolerateAll(
                pod.pod(), node, Tolerations.NO_SCHEDULE, Tolerations.NO_EXECUTE);
    }

    /** Nothing to prepare; Kubernetes has the plugin here, so configurations may name it. */
    @Override
    public Status preScore(CycleState state, PodInfo pod, List<NodeInfo> feasible) {
        return Status.SUCCESS;
    }

    @Override
    public long score(CycleState state, PodInfo pod, NodeInfo node) {
        long untolerated = 0;
        for (Taint taint : node.taints()) {
            if ("PreferNoSchedule".equals(taint.getEffect())
                    && !Tolerations.tolerate(pod.pod(), taint)) {
                untolerated++;
            }
        }
        return untolerated;
    }

    @Override
    public void normalizeScores(CycleState state, PodInfo pod, long[] scores) {
        Scores.scaleToHighest(scores, true);
    }

    @Override
    public Object signature(PodInfo pod) {
        return Tolerations.of(pod.pod());
    }

    @Override
    public List<QueueingHint<?>> queueingHints() {
        return List.of(
                QueueingHint.on(Node.class, UPDATE)
                        .when((pod, event) ->
                                event.changes(Tolerations::taints)
                                        && tolerates(pod, event.object())));
    }
}
