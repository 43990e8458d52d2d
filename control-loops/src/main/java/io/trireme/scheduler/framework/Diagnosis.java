package io.trireme.scheduler.framework;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The reasons why no node fits a pod.
 *
 * @param nodeStatuses the first rejection of each node that was filtered, by node name
 * @param otherNodes the status of all other nodes, which PreFilter excluded or the search skipped
 * @param rejectedByPreFilter whether PreFilter rejected the pod, with {@code otherNodes}
 * @param plugins the plugins whose hints decide when the pod is retried
 */
public record Diagnosis(
        int nodeCount,
        Map<String, Status> nodeStatuses,
        Status otherNodes,
        boolean rejectedByPreFilter,
        Set<String> plugins) {
    public Status status(String nodeName) {
        return nodeStatuses.getOrDefault(nodeName, otherNodes);
    }

    /** Kubernetes' text: {@code 0/3 nodes are available: 1 Insufficient cpu, 2 ….} */
    public String message() {
        String prefix = "0/" + nodeCount + " nodes are available:";
        if (rejectedByPreFilter) {
            return prefix + " " + otherNodes.message() + ".";
        }
        var counts = new HashMap<String, Integer>();
        for (Status status : nodeStatuses.values()) {
            status.reasons().forEach(reason -> counts.merge(reason, 1, Integer::sum));
        }
        int others = nodeCount - nodeStatuses.size();
        if (others > 0) {
            otherNodes.reasons().forEach(reason -> counts.merge(reason, others, Integer::sum));
        }
        return counts.isEmpty()
                ? prefix
                : counts.entrySet().stream()
                        .map(entry -> entry.getValue() + " " + entry.getKey())
                        .sorted()
                        .collect(Collectors.joining(", ", prefix + " ", "."));
    }
}
