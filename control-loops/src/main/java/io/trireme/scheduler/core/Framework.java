package io.trireme.scheduler.core;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.scheduler.framework.ClusterEvent;
import io.trireme.scheduler.framework.CycleState;
import io.trireme.scheduler.framework.Diagnosis;
import io.trireme.scheduler.framework.Extender;
import io.trireme.scheduler.framework.ExtensionPoint;
import io.trireme.scheduler.framework.Plugin;
import io.trireme.scheduler.framework.PluginRegistry;
import io.trireme.scheduler.framework.PodInfo;
import io.trireme.scheduler.framework.PostFilterResult;
import io.trireme.scheduler.framework.Profile;
import io.trireme.scheduler.framework.QueueingHint;
import io.trireme.scheduler.framework.Status;
import io.trireme.scheduler.queue.QueuePlugins;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** The plugins of one profile, and the extension points that run once per pod. */
final class Framework implements QueuePlugins {
    private static final Logger log = LoggerFactory.getLogger(Framework.class);

    /** Extenders have no hints. */
    private static final List<QueueingHint<?>> EXTENDER_HINTS =
            List.of(
                    QueueingHint.on(Node.class, ClusterEvent.Action.UPDATE),
                    QueueingHint.on(Pod.class, ClusterEvent.Action.DELETE));

    private final Profile profile;
    private final SchedulerState shared;
    private final Filters filters;
    private final Scorers scorers;
    private final Map<String, List<QueueingHint<?>>> hints = new LinkedHashMap<>();
    private final List<Enabled<Plugin.PreEnqueue>> preEnqueues;
    private final Plugin.QueueSort queueSort;
    private final List<Enabled<Plugin.PostFilter>> postFilters;
    private final List<Enabled<Plugin.Reserve>> reserves;
    private final List<Enabled<Plugin.Permit>> permits;
    private final List<Enabled<Plugin.PreBind>> preBinds;
    private final List<Enabled<Plugin.Bind>> binds;
    private final List<Enabled<Plugin.PostBind>> postBinds;

    Framework(Profile profile, PluginRegistry registry, SchedulerState shared) {
        this.profile = profile;
        this.shared = shared;
        var plugins =
                new ProfilePlugins(
                        profile,
                        registry,
                        new ProfileHandle(profile.schedulerName(), shared, this::filters));
        plugins.byName()
                .forEach((name, plugin) -> {
                    hints.put(name, plugin.queueingHints());
                    if (plugin instanceof Plugin.Indexing index) {
                        shared.cache().addIndex(index);
                    }
                });
        filters = new Filters(plugins, shared.nominations());
        scorers = new Scorers(plugins, shared.cache());
        preEnqueues = plugins.at(ExtensionPoint.PRE_ENQUEUE, Plugin.PreEnqueue.class);
        queueSort =
                plugins.at(ExtensionPoint.QUEUE_SORT, Plugin.QueueSort.class).getFirst().plugin();
        postFilters = plugins.at(ExtensionPoint.POST_FILTER, Plugin.PostFilter.class);
        reserves = plugins.at(ExtensionPoint.RESERVE, Plugin.Reserve.class);
        permits = plugins.at(ExtensionPoint.PERMIT, Plugin.Permit.class);
        preBinds = plugins.at(ExtensionPoint.PRE_BIND, Plugin.PreBind.class);
        binds = plugins.at(ExtensionPoint.BIND, Plugin.Bind.class);
        postBinds = plugins.at(ExtensionPoint.POST_BIND, Plugin.PostBind.class);
    }

    Profile profile() {
        return profile;
    }

    Filters filters() {
        return filters;
    }

    Scorers scorers() {
        return scorers;
    }

    Plugin.QueueSort queueSort() {
        return queueSort;
    }

    Stream<QueueingHint<?>> allHints() {
        return hints.values().stream().flatMap(List::stream);
    }

    @Override
    public String profileName() {
        return profile.schedulerName();
    }

    @Override
    public List<QueueingHint<?>> queueingHints(String plugin) {
        return hints.getOrDefault(plugin, EXTENDER_HINTS);
    }

    @Override
    public Status preEnqueue(PodInfo pod) {
        for (Enabled<Plugin.PreEnqueue> one : preEnqueues) {
            Status status = guarded(one, pod, plugin -> plugin.preEnqueue(pod));
            if (!status.isSuccess()) {
                return status;
            }
        }
        return Status.SUCCESS;
    }

    PostFilterResult postFilter(CycleState state, PodInfo pod, Diagnosis diagnosis) {
        long start = now();
        var reasons = new ArrayList<String>();
        Optional<String> nominated = Optional.empty();
        for (Enabled<Plugin.PostFilter> one : postFilters) {
            PostFilterResult result = one.plugin().postFilter(state, pod, diagnosis);
            if (result.status().code() != Status.Code.UNSCHEDULABLE) {
                finished(ExtensionPoint.POST_FILTER, result.status(), start);
                return result;
            }
            reasons.addAll(result.status().reasons());
            nominated = result.nominatedNode().isPresent() ? result.nominatedNode() : nominated;
        }
        return new PostFilterResult(
                finished(
                        ExtensionPoint.POST_FILTER,
                        new Status(Status.Code.UNSCHEDULABLE, reasons, ""),
                        start),
                nominated);
    }

    Status reserve(CycleState state, PodInfo pod, String nodeName) {
        long start = now();
        for (Enabled<Plugin.Reserve> one : reserves) {
            Status status = guarded(one, pod, plugin -> plugin.reserve(state, pod, nodeName));
            if (!status.isSuccess()) {
                return finished(ExtensionPoint.RESERVE, status, start);
            }
        }
        return finished(ExtensionPoint.RESERVE, Status.SUCCESS, start);
    }

    void unreserve(CycleState state, PodInfo pod, String nodeName) {
        for (Enabled<Plugin.Reserve> one : reserves.reversed()) {
            guarded(
                    one,
                    pod,
                    plugin -> {
                        plugin.unreserve(state, pod, nodeName);
                        return Status.SUCCESS;
                    });
        }
    }

    /**
     * Succeeds also if Permit or PreBind plugins make the pod wait, which they do through {@code
     * wait}.
     */
    Status permit(CycleState state, PodInfo pod, String nodeName, BindingWait wait) {
        long start = now();
        for (Enabled<Plugin.Permit> one : permits) {
            Status status = guarded(one, pod, plugin -> plugin.permit(state, pod, nodeName));
            if (status.code() == Status.Code.WAIT) {
                wait.waitFor(one.name(), one.plugin().permitTimeout());
                shared.waits().put(pod.uid(), wait);
            } else if (!status.isSuccess()) {
                return finished(ExtensionPoint.PERMIT, status, start);
            }
        }
        if (preBinds.stream().anyMatch(one -> one.plugin().needsPreBind(state))) {
            shared.waits().put(pod.uid(), wait);
        }
        return finished(ExtensionPoint.PERMIT, Status.SUCCESS, start);
    }

    boolean isWaiting(PodInfo pod) {
        return shared.waits().containsKey(pod.uid());
    }

    Status preBind(CycleState state, PodInfo pod, String nodeName) throws InterruptedException {
        long start = now();
        for (Enabled<Plugin.PreBind> one : preBinds) {
            Status status = one.plugin().preBind(state, pod, nodeName);
            if (!status.isSuccess() && !status.isSkip()) {
                return finished(ExtensionPoint.PRE_BIND, status.withPlugin(one.name()), start);
            }
        }
        return finished(ExtensionPoint.PRE_BIND, Status.SUCCESS, start);
    }

    Status bind(CycleState state, PodInfo pod, String nodeName) throws InterruptedException {
        for (Extender extender : shared.extenders()) {
            if (extender.isBinder() && extender.isInterested(pod.pod())) {
                extender.bind(pod.pod(), nodeName);
                return Status.SUCCESS;
            }
        }
        long start = now();
        for (Enabled<Plugin.Bind> one : binds) {
            Status status = one.plugin().bind(state, pod, nodeName);
            if (!status.isSkip()) {
                return finished(ExtensionPoint.BIND, status.withPlugin(one.name()), start);
            }
        }
        return Status.error("every bind plugin skipped the pod");
    }

    void postBind(CycleState state, PodInfo pod, String nodeName) throws InterruptedException {
        for (Enabled<Plugin.PostBind> one : postBinds) {
            one.plugin().postBind(state, pod, nodeName);
        }
    }

    long now() {
        return shared.environment().nanoTime();
    }

    /** Reports an extension point's duration, and returns its status with an error's context. */
    Status finished(ExtensionPoint point, Status status, long startNanos) {
        shared.environment()
                .observer()
                .extensionPointFinished(profileName(), point, status.code(), now() - startNanos);
        return status.code() == Status.Code.ERROR
                ? Status.error(PluginFailure.describe(point, status))
                : status;
    }

    /** For extension points whose callers are in the middle of changing the queue or the cache. */
    private static <P extends Plugin> Status guarded(
            Enabled<P> one, PodInfo pod, Function<P, Status> call) {
        try {
            return call.apply(one.plugin()).withPlugin(one.name());
        } catch (RuntimeException e) {
            log.atError()
                    .addKeyValue("plugin", one.name())
                    .addKeyValue("pod", pod.key())
                    .setCause(e)
                    .log("scheduler plugin failed");
            return Status.error(e.toString()).withPlugin(one.name());
        }
    }
}
