package io.trireme.scheduler.framework;

import io.fabric8.kubernetes.api.model.Pod;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A scheduler extender. A failed call throws an unchecked exception, which fails the pod's attempt
 * unless the extender is ignorable; a failed {@link #prioritize} is always ignored. An extender
 * that lacks a verb keeps the default method.
 */
public interface Extender {
    /** The highest score of {@link #prioritize} before weighting. */
    int MAX_PRIORITY = 10;

    /** The pods to preempt on one node. */
    record Victims(List<PodInfo> pods, long pdbViolations) {}

    /**
     * @param feasible the names of the nodes that remain
     * @param rejected the reasons for the others, by node name
     */
    record FilterResult(Set<String> feasible, Map<String, Status> rejected) {}

    String name();

    boolean isInterested(Pod pod);

    boolean isIgnorable();

    default FilterResult filter(Pod pod, List<NodeInfo> nodes) throws InterruptedException {
        return new FilterResult(
                nodes.stream().map(NodeInfo::name).collect(Collectors.toSet()), Map.of());
    }

    /** Scores by node name, from 0 to 10 times the extender's weight. */
    default Map<String, Long> prioritize(Pod pod, List<NodeInfo> nodes)
            throws InterruptedException {
        return Map.of();
    }

    default boolean isBinder() {
        return false;
    }

    /** Called instead of the Bind plugins if this {@link #isBinder} and is interested. */
    default void bind(Pod pod, String nodeName) throws InterruptedException {
        throw new UnsupportedOperationException("extender " + name() + " does not bind");
    }

    /** The candidates for preemption that the extender accepts, by node name. */
    default Map<String, Victims> preempt(Pod pod, Map<String, Victims> candidates)
            throws InterruptedException {
        return candidates;
    }
}
