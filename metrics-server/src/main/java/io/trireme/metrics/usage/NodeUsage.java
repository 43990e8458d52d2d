package io.trireme.metrics.usage;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** The usage of a node and its containers after a scrape. Immutable. */
public final class NodeUsage {
    public static final NodeUsage NONE = new NodeUsage(Optional.empty(), Map.of(), Set.of());

    /** The two counters of a rate are not read at exactly the times that the kubelet names. */
    private static final double CAPACITY_MARGIN = 1.5;

    private final Optional<Series> node;
    private final Map<PodName, Map<String, Series>> pods;

    /** The pods with a container that has no reading. */
    private final Set<PodName> incomplete;

    private NodeUsage(
            Optional<Series> node,
            Map<PodName, Map<String, Series>> pods,
            Set<PodName> incomplete) {
        this.node = node;
        this.pods = pods;
        this.incomplete = incomplete;
    }

    /**
     * Containers that are not in the scrape are dropped.
     *
     * @param cores the node's capacity
     */
    public NodeUsage after(Scrape scrape, double cores) {
        double coresMax = cores * CAPACITY_MARGIN;
        var nextPods = new HashMap<PodName, Map<String, Series>>();
        var nextIncomplete = new HashSet<PodName>();
        for (var pod : scrape.pods.entrySet()) {
            Map<String, Series> before = pods.getOrDefault(pod.getKey(), Map.of());
            var containers = new HashMap<String, Series>();
            for (var container : pod.getValue().entrySet()) {
                String name = container.getKey();
                var previous = Optional.ofNullable(before.get(name));
                container
                        .getValue()
                        .findReading()
                        .ifPresentOrElse(
                                one -> containers.put(name, Series.next(previous, one, coresMax)),
                                () -> nextIncomplete.add(pod.getKey()));
            }
            nextPods.put(pod.getKey(), Map.copyOf(containers));
        }
        return new NodeUsage(
                scrape.node.findReading().map(reading -> Series.next(node, reading, coresMax)),
                nextPods,
                nextIncomplete);
    }

    public Optional<Usage> findNode() {
        return node.flatMap(Series::usage);
    }

    /**
     * The usage of a pod's containers by name. Empty unless all have one, because a partial sum
     * would make an autoscaler scale down.
     */
    public SortedMap<String, Usage> containers(PodName pod) {
        var containers = new TreeMap<String, Usage>();
        Map<String, Series> all = pods.getOrDefault(pod, Map.of());
        all.forEach((name, one) -> one.usage().ifPresent(usage -> containers.put(name, usage)));
        if (containers.size() < all.size() || incomplete.contains(pod)) {
            containers.clear();
        }
        return containers;
    }
}
