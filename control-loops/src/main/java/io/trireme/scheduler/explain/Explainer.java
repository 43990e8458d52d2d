package io.trireme.scheduler.explain;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.scheduler.explain.Explanation.NodeDetail;
import io.trireme.scheduler.explain.Explanation.Reason;
import io.trireme.scheduler.explain.Explanation.Rejection;
import io.trireme.scheduler.framework.Evaluation;
import io.trireme.scheduler.framework.Evaluation.NodeResult;
import io.trireme.scheduler.framework.PodInfo;
import io.trireme.scheduler.framework.Status;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Summarizes all nodes of an evaluation, and details the most promising ones. */
public final class Explainer {
    /** A node's remedies quote the pod, so all nodes' could take its size many thousand times. */
    private static final long DETAIL_CHARS_MAX = 4 << 20;

    private final PodInfo pod;
    private final Evaluation evaluation;
    private final Remedies remedies;

    /**
     * @param namespaceLabels finds the labels of a namespace by its name
     */
    public Explainer(
            Pod pod, Evaluation evaluation, Function<String, Map<String, String>> namespaceLabels) {
        this.pod = PodInfo.of(pod);
        this.evaluation = evaluation;
        this.remedies =
                new Remedies(
                        this.pod,
                        new TopologyRemedies(this.pod, evaluation.nodes(), namespaceLabels));
    }

    /**
     * @param nodesMax how many nodes are detailed at most
     */
    public Explanation explain(int nodesMax) {
        var closestFirst =
                Comparator.comparingLong(Explainer::reasonCount)
                        .thenComparingLong(result -> -result.totalScore())
                        .thenComparingDouble(result -> remedies.shortfall(result.node()));
        return new Explanation(
                pod.namespace(),
                pod.key().name(),
                evaluation.profile(),
                pod.nodeName(),
                pod.nominatedNodeName(),
                evaluation.nodes().size(),
                (int) evaluation.nodes().stream().filter(NodeResult::feasible).count(),
                evaluation
                        .podRejection()
                        .map(status -> rejection(status, remedies.ofPod(status)))
                        .stream()
                        .toList(),
                summary(),
                details(evaluation.nodes().stream().sorted(closestFirst).limit(nodesMax).toList()));
    }

    /** Ends with the node whose remedies use up the budget. */
    private List<NodeDetail> details(List<NodeResult> results) {
        var details = new ArrayList<NodeDetail>();
        for (long chars = 0; details.size() < results.size() && chars < DETAIL_CHARS_MAX; ) {
            details.add(detail(results.get(details.size())));
            chars +=
                    details.getLast().rejections().stream()
                            .flatMap(rejection -> rejection.remedies().stream())
                            .mapToLong(String::length)
                            .sum();
        }
        return details;
    }

    private static long reasonCount(NodeResult result) {
        return result.rejections().stream()
                .mapToLong(status -> Math.max(1, status.reasons().size()))
                .sum();
    }

    private List<Reason> summary() {
        var reasons = new LinkedHashMap<List<String>, Reason>();
        for (NodeResult result : evaluation.nodes()) {
            int only = reasonCount(result) == 1 ? 1 : 0;
            for (Status status : result.rejections()) {
                for (String text : status.reasons()) {
                    reasons.merge(
                            List.of(status.plugin(), text),
                            new Reason(status.plugin(), text, 1, only),
                            (sum, one) ->
                                    new Reason(
                                            sum.plugin(),
                                            text,
                                            sum.nodes() + 1,
                                            sum.onlyReasonOn() + one.onlyReasonOn()));
                }
            }
        }
        return reasons.values().stream()
                .sorted(Comparator.comparingInt(Reason::nodes).reversed())
                .toList();
    }

    private NodeDetail detail(NodeResult result) {
        return new NodeDetail(
                result.node().name(),
                result.feasible(),
                result.totalScore(),
                result.scores(),
                result.rejections().stream()
                        .map(status -> rejection(status, remedies.onNode(status, result.node())))
                        .toList());
    }

    private static Rejection rejection(Status status, List<String> remedies) {
        return new Rejection(status.plugin(), status.message(), remedies);
    }
}
