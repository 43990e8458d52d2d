package io.trireme.controllers.spread;

import io.fabric8.kubernetes.api.model.Node;
import io.trireme.controllers.workload.NodeStates;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The nodes that have been ready long enough to get moved pods. For one thread. */
final class StableNodes {
    /** A node that has returned twice within this time is flapping. */
    private static final Duration MEMORY = Duration.ofHours(1);

    private static final Duration STABLE_AFTER_FLAPPING = Duration.ofMinutes(30);

    /**
     * @param transition the node's own time of becoming ready, which shows an outage between two
     *     observations; empty while it is not ready
     * @param since when this state was first observed
     * @param wasReady whether it was ever observed to be ready, as a node that is still joining was
     *     not
     * @param returns when it was observed to become ready again, newest last
     */
    private record Observation(
            Optional<String> transition, Instant since, List<Instant> returns, boolean wasReady) {
        Observation next(Optional<String> current, Instant now) {
            if (current.equals(transition)) {
                return this;
            }
            var recent = returns.stream().filter(time -> time.plus(MEMORY).isAfter(now));
            return new Observation(
                    current,
                    now,
                    Stream.concat(recent, current.filter(_ -> wasReady).map(_ -> now).stream())
                            .toList(),
                    wasReady || current.isPresent());
        }
    }

    private final Duration stable;
    private Map<String, Observation> observations = Map.of();

    StableNodes(Duration stable) {
        this.stable = stable;
    }

    /** Takes the present state of all nodes, and returns the names of the stable ones. */
    Set<String> observe(List<Node> nodes, Instant now) {
        var next = new HashMap<String, Observation>();
        var result = new HashSet<String>();
        for (Node node : nodes) {
            String name = node.getMetadata().getName();
            Optional<String> transition =
                    NodeStates.condition(node, "Ready")
                            .filter(_ -> NodeStates.ready(node))
                            .map(ready -> String.valueOf(ready.getLastTransitionTime()));
            var seen =
                    observations
                            .getOrDefault(
                                    name,
                                    new Observation(
                                            transition, now, List.of(), transition.isPresent()))
                            .next(transition, now);
            next.put(name, seen);
            Duration needed = seen.returns().size() > 1 ? STABLE_AFTER_FLAPPING : stable;
            if (transition.isPresent() && !seen.since().plus(needed).isAfter(now)) {
                result.add(name);
            }
        }
        observations = next;
        return result;
    }
}
