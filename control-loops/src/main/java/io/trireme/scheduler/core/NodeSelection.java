package io.trireme.scheduler.core;

import io.trireme.scheduler.framework.CycleState;
import io.trireme.scheduler.framework.Diagnosis;
import io.trireme.scheduler.framework.Extender;
import io.trireme.scheduler.framework.ExtensionPoint;
import io.trireme.scheduler.framework.NodeInfo;
import io.trireme.scheduler.framework.Plugin;
import io.trireme.scheduler.framework.PodInfo;
import io.trireme.scheduler.framework.Status;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/** The filtering and scoring of one profile: finds the best node for a pod. */
final class NodeSelection {
    private static final Logger log = LoggerFactory.getLogger(NodeSelection.class);
    private static final int FEASIBLE_MIN = 100;
    private static final int PERCENTAGE_MIN = 5;

    sealed interface Result {}

    record Selected(String nodeName) implements Result {}

    record NoFit(Diagnosis diagnosis) implements Result {}

    private final Framework framework;
    private final SchedulerState shared;
    private final SharedResults<Status> localFilters = new SharedResults<>();

    /** The rejections of the present cycle, reused because most cycles never read them. */
    private final List<NodeInfo> rejectedNodes = new ArrayList<>();

    private final List<Status> rejections = new ArrayList<>();

    /** Where the next search begins, so that all nodes get their turn. */
    private int nextStart;

    NodeSelection(Framework framework, SchedulerState shared) {
        this.framework = framework;
        this.shared = shared;
    }

    Result select(CycleState state, PodInfo pod) throws InterruptedException {
        List<NodeInfo> all = shared.cache().nodes();
        long start = framework.now();
        Filters.Prefiltered prefiltered = framework.filters().preFilter(state, pod);
        Status status = framework.finished(ExtensionPoint.PRE_FILTER, prefiltered.status(), start);
        if (!status.isSuccess()) {
            var plugins = new TreeSet<>(prefiltered.restrictedBy());
            plugins.add(status.plugin());
            return new NoFit(new Diagnosis(all.size(), Map.of(), status, true, plugins));
        }
        List<NodeInfo> candidates =
                prefiltered
                        .nodeNames()
                        .map(names ->
                                names.stream()
                                        .flatMap(name -> shared.cache().findNode(name).stream())
                                        .toList())
                        .orElse(all);
        // Preemption has made room on the nominated node, so it is tried first.
        Optional<NodeInfo> nominated =
                shared.nominations()
                        .nominatedNode(pod.key())
                        .flatMap(shared.cache()::findNode)
                        .filter(candidates::contains);
        if (nominated.isPresent()
                && !findFeasible(state, pod, List.of(nominated.get())).isEmpty()) {
            return new Selected(nominated.get().name());
        }
        List<NodeInfo> feasible = findFeasible(state, pod, candidates);
        if (feasible.isEmpty()) {
            return new NoFit(diagnose(all.size(), prefiltered.restrictedBy()));
        }
        return new Selected(
                (feasible.size() == 1 ? feasible.getFirst() : best(state, pod, feasible)).name());
    }

    private List<NodeInfo> findFeasible(CycleState state, PodInfo pod, List<NodeInfo> candidates)
            throws InterruptedException {
        rejectedNodes.clear();
        rejections.clear();
        long start = framework.now();
        List<NodeInfo> feasible = filter(state, pod, candidates);
        framework.finished(ExtensionPoint.FILTER, Status.SUCCESS, start);
        for (Extender extender : shared.extenders()) {
            if (!feasible.isEmpty() && extender.isInterested(pod.pod())) {
                feasible = filter(extender, pod, feasible);
            }
        }
        return feasible;
    }

    /** The results of the leading node-local filters are shared with similar pods. */
    private List<NodeInfo> filter(CycleState state, PodInfo pod, List<NodeInfo> candidates) {
        List<Enabled<Plugin.Filter>> active = framework.filters().active(state);
        List<Enabled<Plugin.Filter>> local =
                active.stream().takeWhile(one -> one.plugin() instanceof Plugin.NodeLocal).toList();
        List<Enabled<Plugin.Filter>> others =
                List.copyOf(active.subList(local.size(), active.size()));
        ClusterCache cache = shared.cache();
        SharedResults.Table<Status> table = localFilters.table(local, pod, cache.nodeCount());
        int count = candidates.size();
        int wanted = feasibleNodesToFind(count, framework.profile().percentageOfNodesToScore());
        var feasible = new ArrayList<NodeInfo>(wanted);
        int position = count == 0 ? 0 : nextStart % count;
        for (int visited = 0; visited < count && feasible.size() < wanted; visited++) {
            NodeInfo node = candidates.get(position);
            position = position + 1 == count ? 0 : position + 1;
            Status status;
            if (shared.nominations().hasAny(node)) {
                status = framework.filters().runWithNominatedPods(active, state, pod, node);
            } else {
                long generation = cache.generation(node.index());
                status = table.find(node.index(), generation);
                if (status == null) {
                    status = Filters.run(local, state, pod, node);
                    table.put(node.index(), generation, status);
                }
                status = status.isSuccess() ? Filters.run(others, state, pod, node) : status;
            }
            if (status.isSuccess()) {
                feasible.add(node);
            } else {
                reject(node, status);
            }
        }
        nextStart = count == cache.nodeCount() ? position : nextStart;
        return feasible;
    }

    /** Kubernetes' rule: from 50% of a small cluster down to 5%, and at least 100 nodes. */
    static int feasibleNodesToFind(int nodeCount, int percentage) {
        int share = percentage > 0 ? percentage : Math.max(PERCENTAGE_MIN, 50 - nodeCount / 125);
        return Math.min(nodeCount, Math.max(FEASIBLE_MIN, nodeCount * share / 100));
    }

    private List<NodeInfo> filter(Extender extender, PodInfo pod, List<NodeInfo> nodes)
            throws InterruptedException {
        Extender.FilterResult result;
        try {
            result = extender.filter(pod.pod(), nodes);
        } catch (RuntimeException e) {
            if (!extender.isIgnorable()) {
                throw new PluginFailure(
                        ExtensionPoint.FILTER,
                        Status.error(String.valueOf(e.getMessage())).withPlugin(extender.name()));
            }
            logIgnored(extender, pod, e);
            return nodes;
        }
        var remaining = new ArrayList<NodeInfo>();
        for (NodeInfo node : nodes) {
            if (result.feasible().contains(node.name())) {
                remaining.add(node);
            } else {
                reject(
                        node,
                        result.rejected()
                                .getOrDefault(node.name(), Status.unresolvable())
                                .withPlugin(extender.name()));
            }
        }
        return remaining;
    }

    private void reject(NodeInfo node, Status status) {
        if (!status.isRejected()) {
            throw new PluginFailure(ExtensionPoint.FILTER, status);
        }
        rejectedNodes.add(node);
        rejections.add(status);
    }

    private Diagnosis diagnose(int nodeCount, SortedSet<String> restrictedBy) {
        var statuses = LinkedHashMap.<String, Status>newLinkedHashMap(rejections.size());
        var plugins = new HashSet<>(restrictedBy);
        for (int i = 0; i < rejections.size(); i++) {
            statuses.put(rejectedNodes.get(i).name(), rejections.get(i));
            plugins.add(rejections.get(i).plugin());
        }
        // Without a restriction, the other nodes are those that the search did not reach.
        Status others =
                restrictedBy.isEmpty() ? Status.unresolvable() : Filters.excluded(restrictedBy);
        return new Diagnosis(nodeCount, statuses, others, false, plugins);
    }

    /** The first of the nodes with the highest total. */
    private NodeInfo best(CycleState state, PodInfo pod, List<NodeInfo> feasible)
            throws InterruptedException {
        long start = framework.now();
        List<Enabled<Plugin.Score>> active = framework.scorers().preScore(state, pod, feasible);
        framework.finished(ExtensionPoint.PRE_SCORE, Status.SUCCESS, start);
        start = framework.now();
        var totals = new long[feasible.size()];
        framework
                .scorers()
                .score(
                        active,
                        state,
                        pod,
                        feasible,
                        (plugin, scores) -> {
                            long weight = plugin.weight();
                            for (int i = 0; i < totals.length; i++) {
                                totals[i] += weight * scores[i];
                            }
                        });
        framework.finished(ExtensionPoint.SCORE, Status.SUCCESS, start);
        for (Extender extender : shared.extenders()) {
            if (extender.isInterested(pod.pod())) {
                addPriorities(extender, pod, feasible, totals);
            }
        }
        int best = 0;
        for (int i = 1; i < totals.length; i++) {
            if (totals[i] > totals[best]) {
                best = i;
            }
        }
        return feasible.get(best);
    }

    private static void addPriorities(
            Extender extender, PodInfo pod, List<NodeInfo> nodes, long[] totals)
            throws InterruptedException {
        try {
            Map<String, Long> priorities = extender.prioritize(pod.pod(), nodes);
            for (int i = 0; i < totals.length; i++) {
                totals[i] +=
                        priorities.getOrDefault(nodes.get(i).name(), 0L)
                                * (Plugin.MAX_NODE_SCORE / Extender.MAX_PRIORITY);
            }
        } catch (RuntimeException e) {
            logIgnored(extender, pod, e);
        }
    }

    private static void logIgnored(Extender extender, PodInfo pod, RuntimeException failure) {
        log.atWarn()
                .addKeyValue("extender", extender.name())
                .addKeyValue("pod", pod.key())
                .addKeyValue("reason", failure.getMessage())
                .log("extender failed and is skipped");
    }
}
