package io.trireme.scheduler.topology;

import io.trireme.scheduler.framework.NodeInfo;

import java.util.function.Predicate;

/**
 * A division of the nodes into topology domains. A node without the label is in no domain.
 *
 * @param perNode whether every node with the label is a domain of its own
 * @param eligible the nodes whose pods are counted; a value with equals and hashCode
 */
public record Partition(String key, boolean perNode, Predicate<NodeInfo> eligible) {
    private record AllNodes() implements Predicate<NodeInfo> {
        @Override
        public boolean test(NodeInfo node) {
            return true;
        }
    }

    public static Partition byLabel(String key) {
        return new Partition(key, false, new AllNodes());
    }

    public static Partition byNode(String key) {
        return new Partition(key, true, new AllNodes());
    }
}
