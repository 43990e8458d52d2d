package io.trireme.benchmarks.scale;

import io.trireme.benchmarks.load.BadArgumentException;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** The size of the cluster after a step. */
record Step(int nodes, int pods) {
    static final Step EMPTY = new Step(0, 0);

    /** Kubernetes' own limit. */
    private static final int PODS_PER_NODE_MAX = 110;

    /**
     * Doubles the nodes from {@code firstNodes} up to the last step, with pods in proportion.
     *
     * @throws BadArgumentException unless each node gets 1 to 110 pods
     */
    static List<Step> plan(int firstNodes, Step last) {
        if (last.pods < last.nodes || last.pods > (long) PODS_PER_NODE_MAX * last.nodes) {
            throw new BadArgumentException(
                    "pods must be 1 to " + PODS_PER_NODE_MAX + " times nodes");
        }
        var steps = new ArrayList<Step>();
        for (long nodes = firstNodes; nodes < last.nodes; nodes *= 2) {
            steps.add(new Step((int) nodes, (int) (nodes * last.pods / last.nodes)));
        }
        steps.add(last);
        return steps;
    }

    /** What this step adds to an earlier one. */
    Step minus(Step earlier) {
        return new Step(nodes - earlier.nodes, pods - earlier.pods);
    }

    String describe() {
        return String.format(Locale.ROOT, "%,d nodes and %,d pods", nodes, pods);
    }
}
