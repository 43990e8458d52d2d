package io.trireme.scheduler.explain;

import java.util.List;
import java.util.Map;

/**
 * Where a pod could run, and why not elsewhere. The components are the fields of the JSON document.
 *
 * @param nodeName the node that the pod is bound to; empty while it is pending
 * @param nodeCount the number of nodes that were evaluated
 * @param podRejections rejections of the pod regardless of the node
 * @param summary the reasons of rejection over all nodes, the most frequent first
 * @param nodes the feasible nodes by score, then the others with the closest first; maybe not all
 */
public record Explanation(
        String namespace,
        String name,
        String profile,
        String nodeName,
        String nominatedNodeName,
        int nodeCount,
        int feasibleCount,
        List<Rejection> podRejections,
        List<Reason> summary,
        List<NodeDetail> nodes) {

    /**
     * The objection of one plugin.
     *
     * @param remedies what must change for the plugin to accept; empty if unknown
     */
    public record Rejection(String plugin, String reason, List<String> remedies) {}

    /**
     * One reason of rejection.
     *
     * @param nodes how many nodes it applies to
     * @param onlyReasonOn how many of them would fit without it
     */
    public record Reason(String plugin, String reason, int nodes, int onlyReasonOn) {}

    /**
     * The result on one node.
     *
     * @param scores normalized and weighted, by plugin; empty for a rejected node
     */
    public record NodeDetail(
            String name,
            boolean feasible,
            long score,
            Map<String, Long> scores,
            List<Rejection> rejections) {}
}
