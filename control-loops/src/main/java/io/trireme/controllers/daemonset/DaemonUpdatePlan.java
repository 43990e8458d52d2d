package io.trireme.controllers.daemonset;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.api.pod.PodStates;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The next step of a rolling update, once every node has the pods it should. Without a surge old
 * pods are deleted, as many as may be unavailable, and their nodes then need new ones. With a surge
 * new pods are made beside old ones, which go when the new ones are available. An old pod that is
 * unavailable anyway costs nothing.
 */
final class DaemonUpdatePlan {
    private final DaemonSetState state;
    private final Instant now;
    private final boolean surges;

    /** Nodes whose update is under way. */
    private int busy;

    private final List<Outdated> available = new ArrayList<>();
    private final List<Outdated> unavailable = new ArrayList<>();

    /** The only pod of a node, with an old template. */
    private record Outdated(String node, Pod pod) {}

    private DaemonUpdatePlan(DaemonSetState state, Instant now) {
        this.state = state;
        this.now = now;
        this.surges = state.maxSurge() > 0;
    }

    static DaemonSetPlan of(DaemonSetState state, Instant now) {
        if (state.updatesOnDelete()) {
            return new DaemonSetPlan(List.of(), List.of(), List.of());
        }
        var plan = new DaemonUpdatePlan(state, now);
        var nodes = new TreeSet<>(state.populated());
        state.places().entrySet().stream()
                .filter(entry -> entry.getValue().start())
                .forEach(entry -> nodes.add(entry.getKey()));
        nodes.forEach(plan::look);
        return plan.next();
    }

    private void look(String node) {
        List<Pod> staying =
                state.pods(node).stream().filter(pod -> !PodStates.terminating(pod)).toList();
        if (staying.size() > 1) {
            busy++;
            return;
        }
        if (staying.isEmpty() || state.upToDate(staying.getFirst())) {
            // A surge counts nodes with two pods only.
            boolean serves = !staying.isEmpty() && state.available(staying.getFirst(), now);
            busy += surges || serves ? 0 : 1;
            return;
        }
        Pod old = staying.getFirst();
        (state.available(old, now) ? available : unavailable).add(new Outdated(node, old));
    }

    private DaemonSetPlan next() {
        int limit = surges ? state.maxSurge() : state.maxUnavailable();
        List<Outdated> next =
                Stream.concat(
                                unavailable.stream(),
                                available.stream().limit(Math.max(0, limit - busy)))
                        .toList();
        return surges
                ? new DaemonSetPlan(
                        next.stream().map(Outdated::node).toList(), List.of(), List.of())
                : new DaemonSetPlan(
                        List.of(), next.stream().map(Outdated::pod).toList(), List.of());
    }
}
