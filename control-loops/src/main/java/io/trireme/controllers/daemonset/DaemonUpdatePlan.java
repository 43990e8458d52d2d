package io.trireme.controllers.daemonset;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.api.pod.PodStates;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The next step of a rolling update, once every node has the pods it should. Without a surge old
 * pods are deleted, as many as may be unavailable, and their nodes then need new ones. With a surge
 * new pods are made beside old ones, which go when the new ones are available. An old pod that is
 * unavailable is replaced at once, and counts against maxUnavailable but not against maxSurge.
 */
final class DaemonUpdatePlan {
    private final DaemonSetState state;
    private final Instant now;
    private final boolean surges;

    /** Nodes whose update is under way. */
    private int busy;

    /** Nodes whose oldest pod is available. */
    private int serving;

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
        state.places().keySet().stream().filter(state::mayStart).forEach(nodes::add);
        nodes.forEach(plan::look);
        return plan.surges ? plan.surge() : plan.replace();
    }

    private void look(String node) {
        List<Pod> staying =
                state.pods(node).stream().filter(pod -> !PodStates.terminating(pod)).toList();
        boolean serves = !staying.isEmpty() && state.available(staying.getFirst(), now);
        serving += serves ? 1 : 0;
        if (staying.size() > 1) {
            busy++;
            return;
        }
        if (staying.isEmpty() || state.upToDate(staying.getFirst())) {
            // A surge counts nodes with two pods only.
            busy += surges || serves ? 0 : 1;
            return;
        }
        (serves ? available : unavailable).add(new Outdated(node, staying.getFirst()));
    }

    private DaemonSetPlan replace() {
        int allowed = state.maxUnavailable() - busy - unavailable.size();
        return new DaemonSetPlan(
                List.of(), next(_ -> true, allowed).map(Outdated::pod).toList(), List.of());
    }

    /**
     * An old pod gets no successor on a node that the new template excludes. It goes when enough
     * pods are available without it.
     */
    private DaemonSetPlan surge() {
        Predicate<Outdated> succeeded = old -> state.mayStart(old.node());
        return new DaemonSetPlan(
                next(succeeded, state.maxSurge() - busy).map(Outdated::node).toList(),
                next(succeeded.negate(), serving - state.desired()).map(Outdated::pod).toList(),
                List.of());
    }

    /** All matching pods that are unavailable, and as many available ones as allowed. */
    private Stream<Outdated> next(Predicate<Outdated> matches, int allowed) {
        return Stream.concat(
                unavailable.stream().filter(matches),
                available.stream().filter(matches).limit(Math.max(0, allowed)));
    }
}
