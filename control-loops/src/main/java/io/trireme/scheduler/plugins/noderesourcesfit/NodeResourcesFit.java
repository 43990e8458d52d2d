package io.trireme.scheduler.plugins.noderesourcesfit;

import static io.trireme.scheduler.framework.ClusterEvent.Action.DELETE;
import static io.trireme.scheduler.framework.ClusterEvent.Action.UPDATE;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.api.pod.Amounts;
import io.trireme.controllers.device.DeviceClass;
import io.trireme.scheduler.framework.ClusterEvent.Action;
import io.trireme.scheduler.framework.CycleState;
import io.trireme.scheduler.framework.Handle;
import io.trireme.scheduler.framework.NodeInfo;
import io.trireme.scheduler.framework.Plugin;
import io.trireme.scheduler.framework.PluginArguments;
import io.trireme.scheduler.framework.PodInfo;
import io.trireme.scheduler.framework.PreFilterResult;
import io.trireme.scheduler.framework.QueueingHint;
import io.trireme.scheduler.framework.Resources;
import io.trireme.scheduler.framework.Status;
import io.trireme.scheduler.plugins.dynamicresources.ExtendedResources;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Keeps the requests on a node within its allocatable resources, and scores by utilization. */
public final class NodeResourcesFit
        implements Plugin.PreFilter,
                Plugin.Filter,
                Plugin.PreScore,
                Plugin.Score,
                Plugin.NodeLocal {
    /** A pod can request thousands of resources, and each node's status is kept. */
    private static final int REASONS_MAX = 16;

    private final Set<String> ignoredResources;
    private final Set<String> ignoredGroups;
    private final ScoringStrategy strategy;
    private final ExtendedResources fromClasses;

    public NodeResourcesFit(PluginArguments arguments, Handle handle) {
        fromClasses = ExtendedResources.of(handle);
        ignoredResources = Set.copyOf(arguments.strings("ignoredResources"));
        ignoredGroups = Set.copyOf(arguments.strings("ignoredResourceGroups"));
        if (ignoredGroups.stream().anyMatch(group -> group.contains("/"))) {
            throw arguments.invalid(
                    "ignoredResourceGroups", "resource group name can't contain '/'");
        }
        strategy = new ScoringStrategy(arguments.object("scoringStrategy"));
    }

    /** The requests are part of {@link PodInfo}; configurations may still name the plugin here. */
    @Override
    public PreFilterResult preFilter(CycleState state, PodInfo pod) {
        return PreFilterResult.SUCCESS;
    }

    @Override
    public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
        Resources wanted = pod.requests();
        Resources total = node.allocatable();
        Resources used = node.requested();
        Status status =
                node.podCount() < node.allowedPods()
                        ? Status.SUCCESS
                        : Status.unschedulable("Too many pods");
        status = check(status, Amounts.CPU, wanted.milliCpu(), used.milliCpu(), total.milliCpu());
        status = check(status, Amounts.MEMORY, wanted.memory(), used.memory(), total.memory());
        status =
                check(
                        status,
                        Resources.EPHEMERAL_STORAGE,
                        wanted.ephemeralStorage(),
                        used.ephemeralStorage(),
                        total.ephemeralStorage());
        if (!wanted.scalars().isEmpty()) {
            Map<String, String> classes = fromClasses.requestedBy(pod);
            for (String name : wanted.scalars().keySet()) {
                boolean needsClaim = classes.containsKey(name) && total.amount(name) == 0;
                if (!isIgnored(name) && !needsClaim) {
                    status =
                            check(
                                    status,
                                    name,
                                    wanted.amount(name),
                                    used.amount(name),
                                    total.amount(name));
                }
            }
        }
        return status;
    }

    /** Adds a reason to the status if the resource is insufficient. */
    private static Status check(Status status, String name, long wanted, long used, long total) {
        if (wanted == 0 || wanted <= total - used) {
            return status;
        }
        var reasons = new ArrayList<>(status.reasons());
        if (reasons.size() < REASONS_MAX) {
            reasons.add("Insufficient " + name);
        }
        boolean unresolvable =
                wanted > total || status.code() == Status.Code.UNSCHEDULABLE_AND_UNRESOLVABLE;
        return new Status(
                unresolvable
                        ? Status.Code.UNSCHEDULABLE_AND_UNRESOLVABLE
                        : Status.Code.UNSCHEDULABLE,
                reasons,
                "NodeResourcesFit");
    }

    /** Only extended resources can be ignored. */
    private boolean isIgnored(String name) {
        int slash = name.indexOf('/');
        return slash > 0
                && !name.contains("kubernetes.io/")
                && (ignoredResources.contains(name)
                        || ignoredGroups.contains(name.substring(0, slash)));
    }

    @Override
    public Status preScore(CycleState state, PodInfo pod, List<NodeInfo> feasible) {
        return Status.SUCCESS;
    }

    @Override
    public long score(CycleState state, PodInfo pod, NodeInfo node) {
        return strategy.score(pod, node);
    }

    @Override
    public Object signature(PodInfo pod) {
        return List.of(pod.requests(), pod.nonZeroRequests(), fromClasses.requestedBy(pod));
    }

    @Override
    public List<QueueingHint<?>> queueingHints() {
        return List.of(
                QueueingHint.on(Pod.class, DELETE),
                QueueingHint.on(DeviceClass.class, Action.values())
                        .when((pod, _) -> !fromClasses.requestedBy(pod).isEmpty()),
                QueueingHint.on(Pod.class, UPDATE)
                        .when((_, event) -> event.changes(pod -> PodInfo.of(pod).requests())),
                QueueingHint.on(Node.class, UPDATE)
                        .when((_, event) ->
                                event.changes(node ->
                                        node.getStatus() == null
                                                ? Map.of()
                                                : node.getStatus().getAllocatable())));
    }
}
