package io.trireme.scheduler.framework;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The result of evaluating one pod on all nodes.
 *
 * @param podRejection a rejection by PreEnqueue or PreFilter; after PreFilter's there are no nodes
 * @param nodes in name order
 */
public record Evaluation(String profile, Optional<Status> podRejection, List<NodeResult> nodes) {
    /**
     * The names of the feasible nodes with the highest score, one of which the scheduler would
     * take.
     */
    public Set<String> bestNodes() {
        var feasible = nodes.stream().filter(NodeResult::feasible).toList();
        long best = feasible.stream().mapToLong(NodeResult::totalScore).max().orElse(0);
        return feasible.stream()
                .filter(result -> result.totalScore() == best)
                .map(result -> result.node().name())
                .collect(Collectors.toSet());
    }

    /**
     * @param node a copy that the caller may keep
     * @param rejections of every filter that rejects the node, in the profile's order
     * @param scores normalized and weighted, by plugin in the profile's order; empty if rejected
     */
    public record NodeResult(NodeInfo node, List<Status> rejections, Map<String, Long> scores) {
        public boolean feasible() {
            return rejections.isEmpty();
        }

        public long totalScore() {
            return scores.values().stream().mapToLong(Long::longValue).sum();
        }
    }
}
