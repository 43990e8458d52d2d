package io.trireme.scheduler.topology;

import io.trireme.scheduler.framework.NodeInfo;

import java.util.BitSet;
import java.util.HashMap;
import java.util.List;

/** A {@link Partition} applied to the present nodes, with the domains numbered from 0. */
final class Domains {
    static final int NONE = -1;

    private final int[] domainOfNode;
    private final BitSet eligibleNodes = new BitSet();
    private final BitSet eligibleDomains = new BitSet();
    private final int size;
    private final int eligibleCount;

    Domains(Partition partition, List<NodeInfo> nodes) {
        domainOfNode = new int[nodes.size()];
        var numbers = new HashMap<String, Integer>();
        for (NodeInfo node : nodes) {
            String value = node.labels().get(partition.key());
            int domain =
                    value == null
                            ? NONE
                            : numbers.computeIfAbsent(
                                    partition.perNode() ? node.name() : value, _ -> numbers.size());
            domainOfNode[node.index()] = domain;
            if (domain != NONE && partition.eligible().test(node)) {
                eligibleNodes.set(node.index());
                eligibleDomains.set(domain);
            }
        }
        size = numbers.size();
        eligibleCount = eligibleDomains.cardinality();
    }

    int of(NodeInfo node) {
        return domainOfNode[node.index()];
    }

    boolean isEligible(NodeInfo node) {
        return eligibleNodes.get(node.index());
    }

    boolean isEligible(int domain) {
        return eligibleDomains.get(domain);
    }

    int size() {
        return size;
    }

    int eligibleCount() {
        return eligibleCount;
    }
}
