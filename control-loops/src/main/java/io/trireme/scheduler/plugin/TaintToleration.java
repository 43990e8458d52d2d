package io.trireme.scheduler.plugin;

import io.trireme.api.pod.Tolerations;
import io.trireme.scheduler.core.NodeState;
import io.trireme.scheduler.core.PodRequest;

import java.util.List;

/** Keeps pods off nodes with taints they don't tolerate; prefers nodes with fewer soft taints. */
final class TaintToleration implements FilterPlugin, ScorePlugin {
    @Override
    public List<Refusal> refusals(PodRequest pod, NodeState node) {
        return Tolerations.tolerateAll(
                        pod.pod(), node.node(), Tolerations.NO_SCHEDULE, Tolerations.NO_EXECUTE)
                ? List.of()
                : List.of(new Refusal("node(s) had untolerated taint(s)", false));
    }

    @Override
    public long score(PodRequest pod, NodeState node) {
        return node.taints().stream()
                .filter(taint -> "PreferNoSchedule".equals(taint.getEffect()))
                .filter(taint -> !Tolerations.tolerate(pod.pod(), taint))
                .count();
    }

    @Override
    public void normalize(long[] scores) {
        ScorePlugin.scale(scores, true);
    }
}
