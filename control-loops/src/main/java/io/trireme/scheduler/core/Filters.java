package io.trireme.scheduler.core;

import io.trireme.scheduler.framework.CycleState;
import io.trireme.scheduler.framework.ExtensionPoint;
import io.trireme.scheduler.framework.NodeInfo;
import io.trireme.scheduler.framework.Plugin;
import io.trireme.scheduler.framework.PodInfo;
import io.trireme.scheduler.framework.PreFilterResult;
import io.trireme.scheduler.framework.Status;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/** The PreFilter and Filter plugins of a profile. */
final class Filters {
    /**
     * The result of all PreFilter plugins.
     *
     * @param nodeNames if present, the only nodes that can fit
     * @param restrictedBy the plugins that named nodes
     */
    record Prefiltered(
            Status status, Optional<Set<String>> nodeNames, SortedSet<String> restrictedBy) {}

    /** The plugins that did not skip the pod. */
    private record Active(
            List<Plugin.PreFilter> preFilters, List<Enabled<Plugin.Filter>> filters) {}

    private static final CycleState.Key<Active> ACTIVE = new CycleState.Key<>("ActiveFilters");

    private final List<Enabled<Plugin.PreFilter>> preFilters;
    private final List<Enabled<Plugin.Filter>> filters;
    private final Nominations nominations;

    Filters(ProfilePlugins plugins, Nominations nominations) {
        this.preFilters = plugins.at(ExtensionPoint.PRE_FILTER, Plugin.PreFilter.class);
        this.filters = plugins.at(ExtensionPoint.FILTER, Plugin.Filter.class);
        this.nominations = nominations;
    }

    /** After a rejection that preemption may resolve, the other plugins still run for its sake. */
    Prefiltered preFilter(CycleState state, PodInfo pod) {
        var active = new Active(new ArrayList<>(), new ArrayList<>(filters));
        state.write(ACTIVE, active);
        Status rejection = Status.SUCCESS;
        Set<String> names = null;
        var restrictedBy = new TreeSet<String>();
        for (Enabled<Plugin.PreFilter> one : preFilters) {
            PreFilterResult result = one.plugin().preFilter(state, pod);
            Status status = result.status();
            if (status.isSkip()) {
                active.filters.removeIf(filter -> filter.name().equals(one.name()));
                continue;
            }
            active.preFilters.add(one.plugin());
            if (status.code() == Status.Code.UNSCHEDULABLE_AND_UNRESOLVABLE) {
                return new Prefiltered(
                        status.withPlugin(one.name()), Optional.empty(), restrictedBy);
            } else if (status.isRejected()) {
                rejection = status.withPlugin(one.name());
            } else if (!status.isSuccess()) {
                throw new PluginFailure(ExtensionPoint.PRE_FILTER, status.withPlugin(one.name()));
            } else if (result.nodeNames().isPresent()) {
                restrictedBy.add(one.name());
                if (names == null) {
                    names = new TreeSet<>(result.nodeNames().get());
                } else {
                    names.retainAll(result.nodeNames().get());
                }
                if (names.isEmpty()) {
                    return new Prefiltered(
                            noCommonNode(restrictedBy), Optional.empty(), restrictedBy);
                }
            }
        }
        return new Prefiltered(rejection, Optional.ofNullable(names), restrictedBy);
    }

    private static Status noCommonNode(SortedSet<String> plugins) {
        String reason =
                plugins.size() == 1
                        ? "node(s) didn't satisfy plugin " + plugins.first()
                        : excluded(plugins).message() + " simultaneously";
        return Status.unresolvable(reason).withPlugin(plugins.first());
    }

    /** The status of the nodes that PreFilter plugins did not name. */
    static Status excluded(SortedSet<String> plugins) {
        return Status.unresolvable(
                        "node(s) didn't satisfy plugin(s) [" + String.join(" ", plugins) + "]")
                .withPlugin(String.join(",", plugins));
    }

    List<Enabled<Plugin.Filter>> active(CycleState state) {
        return state.read(ACTIVE).filters;
    }

    void addPod(CycleState state, PodInfo pod, PodInfo added, NodeInfo node) {
        state.read(ACTIVE).preFilters.forEach(plugin -> plugin.addPod(state, pod, added, node));
    }

    void removePod(CycleState state, PodInfo pod, PodInfo removed, NodeInfo node) {
        state.read(ACTIVE)
                .preFilters
                .forEach(plugin -> plugin.removePod(state, pod, removed, node));
    }

    /** The first status that is no success. */
    static Status run(
            List<Enabled<Plugin.Filter>> filters, CycleState state, PodInfo pod, NodeInfo node) {
        for (int i = 0; i < filters.size(); i++) {
            Status status = filters.get(i).plugin().filter(state, pod, node);
            if (!status.isSuccess()) {
                return status.withPlugin(filters.get(i).name());
            }
        }
        return Status.SUCCESS;
    }

    /** The pod has to fit without the nominated pods too: they may never arrive. */
    Status runWithNominatedPods(
            List<Enabled<Plugin.Filter>> filters, CycleState state, PodInfo pod, NodeInfo node) {
        if (nominations.hasAny(node)) {
            CycleState stateWith = state.copy();
            NodeInfo nodeWith = node.copy();
            for (PodInfo nominated : nominations.nominatedPods(node.name())) {
                if (nominated.priority() >= pod.priority() && !nominated.key().equals(pod.key())) {
                    PodInfo placed = nominated.on(node.name());
                    nodeWith.addPod(placed);
                    addPod(stateWith, pod, placed, nodeWith);
                }
            }
            Status status = run(filters, stateWith, pod, nodeWith);
            if (!status.isSuccess()) {
                return status;
            }
        }
        return run(filters, state, pod, node);
    }
}
