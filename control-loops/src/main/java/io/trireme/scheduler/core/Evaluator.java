package io.trireme.scheduler.core;

import io.trireme.scheduler.framework.CycleState;
import io.trireme.scheduler.framework.Evaluation;
import io.trireme.scheduler.framework.NodeInfo;
import io.trireme.scheduler.framework.PodInfo;
import io.trireme.scheduler.framework.Status;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The evaluation of a pod by every filter and scorer on every node. */
final class Evaluator {
    private Evaluator() {}

    static Evaluation evaluate(Framework framework, ClusterCache cache, PodInfo pod) {
        var nodes = new ArrayList<>(cache.nodes());
        nodes.sort(Comparator.comparing(NodeInfo::name));
        var state = new CycleState();
        Filters.Prefiltered prefiltered = framework.filters().preFilter(state, pod);
        if (!prefiltered.status().isSuccess()) {
            return new Evaluation(
                    framework.profileName(), Optional.of(prefiltered.status()), List.of());
        }
        var results = new ArrayList<Evaluation.NodeResult>();
        var feasible = new ArrayList<NodeInfo>();
        var scores = new ArrayList<Map<String, Long>>();
        for (NodeInfo node : nodes) {
            var result =
                    new Evaluation.NodeResult(
                            node.copy(),
                            rejections(framework.filters(), prefiltered, state, pod, node),
                            new LinkedHashMap<>());
            results.add(result);
            if (result.feasible()) {
                feasible.add(node);
                scores.add(result.scores());
            }
        }
        if (!feasible.isEmpty()) {
            Scorers scorers = framework.scorers();
            scorers.score(
                    scorers.preScore(state, pod, feasible),
                    state,
                    pod,
                    feasible,
                    (plugin, values) -> {
                        for (int i = 0; i < values.length; i++) {
                            scores.get(i).put(plugin.name(), plugin.weight() * values[i]);
                        }
                    });
        }
        return new Evaluation(
                framework.profileName(),
                Optional.of(framework.preEnqueue(pod)).filter(status -> !status.isSuccess()),
                results);
    }

    private static List<Status> rejections(
            Filters filters,
            Filters.Prefiltered prefiltered,
            CycleState state,
            PodInfo pod,
            NodeInfo node) {
        if (prefiltered.nodeNames().filter(names -> !names.contains(node.name())).isPresent()) {
            return List.of(Filters.excluded(prefiltered.restrictedBy()));
        }
        return filters.active(state).stream()
                .map(filter -> filters.runWithNominatedPods(List.of(filter), state, pod, node))
                .filter(status -> !status.isSuccess())
                .toList();
    }
}
