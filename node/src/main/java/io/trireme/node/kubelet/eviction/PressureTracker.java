package io.trireme.node.kubelet.eviction;

import io.trireme.node.kubelet.stats.NodeStats;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** The thresholds that the node has crossed, and since when. Times are of a monotonic clock. */
final class PressureTracker {
    record Crossing(Threshold threshold, Signal.Observation observed, Duration since) {}

    private final EvictionConfig config;
    private final Map<Threshold, Crossing> crossings = new LinkedHashMap<>();

    /** The thresholds that call for an eviction, until their minimum reclaim is reached. */
    private final List<Crossing> due = new ArrayList<>();

    private final Map<String, Duration> lastPressure = new TreeMap<>();

    PressureTracker(EvictionConfig config) {
        this.config = config;
    }

    void observe(NodeStats node, Duration now) {
        var before = Map.copyOf(crossings);
        var reclaiming = due.stream().map(Crossing::threshold).toList();
        crossings.clear();
        due.clear();
        lastPressure
                .values()
                .removeIf(last -> now.minus(last).compareTo(config.transitionPeriod()) >= 0);
        for (Threshold threshold : config.thresholds()) {
            var observed =
                    threshold
                            .signal()
                            .observe(node)
                            .filter(found ->
                                    isBelow(threshold, found, reclaiming.contains(threshold)));
            if (observed.isEmpty()) {
                continue;
            }
            Duration since = before.containsKey(threshold) ? before.get(threshold).since() : now;
            var crossing = new Crossing(threshold, observed.get(), since);
            crossings.put(threshold, crossing);
            lastPressure.put(threshold.signal().condition, now);
            if (now.minus(since).compareTo(threshold.gracePeriod().orElse(Duration.ZERO)) >= 0) {
                due.add(crossing);
            }
        }
    }

    private static boolean isBelow(
            Threshold threshold, Signal.Observation observed, boolean reclaiming) {
        long margin = reclaiming ? threshold.minimumReclaim().of(observed.capacity()) : 0;
        return observed.available() - margin < threshold.level().of(observed.capacity());
    }

    /** The node's pressure conditions. A soft threshold sets one before its grace period ends. */
    SortedSet<String> conditions() {
        return new TreeSet<>(lastPressure.keySet());
    }

    /** The most urgent reason to evict a pod. */
    Optional<Crossing> findDue() {
        return due.stream().findFirst();
    }
}
