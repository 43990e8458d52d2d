package io.trireme.node.kubelet.stats;

import java.util.List;

/** The resource usage of a node and of the pods that run on it. */
public record Summary(NodeStats node, List<PodStats> pods) {
    public Summary {
        pods = List.copyOf(pods);
    }
}
