package io.trireme.scheduler.plugin;

import io.fabric8.kubernetes.api.model.PreferredSchedulingTerm;
import io.trireme.api.pod.NodeSelectors;
import io.trireme.scheduler.core.NodeState;
import io.trireme.scheduler.core.PodRequest;

import java.util.List;

/** Node selectors and node affinity, required and preferred. */
final class NodeAffinity implements FilterPlugin, ScorePlugin {
    @Override
    public List<Refusal> refusals(PodRequest pod, NodeState node) {
        return NodeSelectors.matches(pod.pod().getSpec(), node.node())
                ? List.of()
                : List.of(new Refusal("node(s) didn't match Pod's node affinity/selector", false));
    }

    @Override
    public long score(PodRequest pod, NodeState node) {
        List<PreferredSchedulingTerm> preferred =
                NodeSelectors.affinity(pod.pod().getSpec())
                        .map(
                                io.fabric8.kubernetes.api.model.NodeAffinity
                                        ::getPreferredDuringSchedulingIgnoredDuringExecution)
                        .orElse(List.of());
        return preferred.stream()
                .filter(term -> NodeSelectors.matches(term.getPreference(), node.node()))
                .mapToLong(PreferredSchedulingTerm::getWeight)
                .sum();
    }

    @Override
    public void normalize(long[] scores) {
        ScorePlugin.scale(scores, false);
    }
}
