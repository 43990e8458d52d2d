package io.trireme.scheduler.core;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.api.pod.PodStates;
import io.trireme.client.ObjectKey;
import io.trireme.scheduler.framework.ClusterEvent;
import io.trireme.scheduler.framework.CycleState;
import io.trireme.scheduler.framework.DisplacedPod;
import io.trireme.scheduler.framework.Evaluation;
import io.trireme.scheduler.framework.NodeLossEvaluator;
import io.trireme.scheduler.framework.PluginRegistry;
import io.trireme.scheduler.framework.PodInfo;
import io.trireme.scheduler.framework.PostFilterResult;
import io.trireme.scheduler.framework.Profile;
import io.trireme.scheduler.framework.SchedulerObserver;
import io.trireme.scheduler.framework.SchedulerPolicy;
import io.trireme.scheduler.framework.Status;
import io.trireme.scheduler.queue.QueuedPod;
import io.trireme.scheduler.queue.SchedulingQueue;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * The state machine of the scheduler: cluster changes go in, decisions come out.
 *
 * <p>A pending pod is in the queue until the informer shows it bound or gone. From its decision on
 * it is also in the cache, assumed on its node, unless its binding fails. Every {@link Assumption}
 * ends with {@link #bound}, {@link #bindingFailed} or {@link #endTerm}.
 */
public final class SchedulerCore {
    private static final Logger log = LoggerFactory.getLogger(SchedulerCore.class);

    private final Environment environment;
    private final ClusterCache cache = new ClusterCache();
    private final Nominations nominations;
    private final SchedulerState shared;
    private final Map<String, Framework> frameworks = new LinkedHashMap<>();
    private final Map<String, NodeSelection> selections = new HashMap<>();
    private final SchedulingQueue queue;

    /** The pods that are in the cache and not yet seen bound. */
    private final Map<ObjectKey, Assumption> assumed = new HashMap<>();

    /** The assumptions whose binding cycle has not ended. */
    private final Set<Assumption> binding = new LinkedHashSet<>();

    /**
     * @throws IllegalArgumentException naming an unknown plugin or a bad argument
     */
    public SchedulerCore(SchedulerPolicy policy, PluginRegistry registry, Environment environment) {
        this.environment = environment;
        nominations = new Nominations(this::released, environment::nominationCleared);
        shared =
                new SchedulerState(
                        environment,
                        policy.extenders(),
                        cache,
                        nominations,
                        new ConcurrentHashMap<>(),
                        new HashMap<>());
        for (Profile profile : policy.profiles()) {
            var framework = new Framework(profile, registry, shared);
            frameworks.put(profile.schedulerName(), framework);
            selections.put(profile.schedulerName(), new NodeSelection(framework, shared));
        }
        queue =
                new SchedulingQueue(
                        frameworks.values().iterator().next().queueSort(),
                        policy,
                        environment.observer(),
                        environment::nanoTime);
    }

    /** The kinds whose changes {@link #apply} needs. */
    public Set<Class<? extends HasMetadata>> watchedKinds() {
        var kinds = new LinkedHashSet<Class<? extends HasMetadata>>(List.of(Node.class, Pod.class));
        frameworks
                .values()
                .forEach(framework -> framework.allHints().forEach(hint -> kinds.add(hint.kind())));
        return kinds;
    }

    /** Applies a change as an informer reports it. An update never changes the uid. */
    public void apply(ClusterEvent<?> change) {
        boolean deleted = change.after().isEmpty();
        switch (change.object()) {
            case Pod pod when deleted || PodStates.finished(pod) -> removePod(ObjectKey.of(pod));
            case Pod pod when !PodStates.node(pod).isEmpty() -> putBoundPod(PodInfo.of(pod));
            case Pod pod when PodStates.terminating(pod) -> removePod(ObjectKey.of(pod));
            case Pod pod -> putPendingPod(pod);
            case Node node ->
                    (deleted ? cache.removeNode(node.getMetadata().getName()) : cache.putNode(node))
                            .ifPresent(queue::onEvent);
            default -> {
                cache.objectChanged(change);
                queue.onEvent(change);
            }
        }
    }

    private void removePod(ObjectKey key) {
        leaveQueue(key, "");
        cache.removePod(key).ifPresent(this::released);
    }

    private void putBoundPod(PodInfo pod) {
        leaveQueue(pod.key(), pod.nodeName());
        place(pod);
    }

    private void putPendingPod(Pod pending) {
        Framework framework = frameworks.get(PodInfo.schedulerName(pending));
        if (framework == null) {
            return;
        }
        var pod = PodInfo.of(pending);
        String written = queue.find(pod.key()).map(PodInfo::nominatedNodeName).orElse("");
        queue.put(pod, framework);
        Assumption assumption = assumed.get(pod.key());
        if (assumption != null) {
            place(pod.on(assumption.nodeName()));
        } else if (written.equals(pod.nominatedNodeName())) {
            // The status may lag behind a nomination that is being written.
            nominations.nominatedNode(pod.key()).ifPresent(node -> nominations.set(pod, node));
        } else {
            nominations.set(pod, pod.nominatedNodeName());
        }
    }

    private void leaveQueue(ObjectKey key, String boundTo) {
        queue.remove(key)
                .ifPresent(pod -> {
                    nominations.set(pod, "");
                    environment.leftQueue(key);
                });
        Assumption assumption = assumed.remove(key);
        if (assumption != null) {
            assumption.observe(
                    assumption.nodeName().equals(boundTo)
                            ? Assumption.Observed.BOUND
                            : Assumption.Observed.GONE);
        }
    }

    private void place(PodInfo pod) {
        PodInfo before = cache.putPod(pod).orElse(null);
        if (before == null || !before.nodeName().equals(pod.nodeName())) {
            if (before != null) {
                released(before);
            }
            queue.onEvent(ClusterEvent.added(Pod.class, pod.pod()));
        } else if (before.terminating() != pod.terminating()
                || !before.requests().equals(pod.requests())
                || !before.labels().equals(pod.labels())) {
            queue.onEvent(ClusterEvent.updated(Pod.class, before.pod(), pod.pod()));
        }
    }

    private void released(PodInfo pod) {
        queue.onEvent(ClusterEvent.deleted(Pod.class, pod.pod()));
    }

    public void activate(ObjectKey pod) {
        queue.activate(pod);
    }

    /** Whether {@link #scheduleNext} has a pod. */
    public boolean hasNext() {
        return queue.hasNext();
    }

    public long nanosUntilNextExpiry() {
        return queue.nanosUntilNextExpiry();
    }

    /** Runs the scheduling cycle of the next pod; empty if none is ready. */
    public Optional<Outcome> scheduleNext() throws InterruptedException {
        QueuedPod entry = queue.pop().orElse(null);
        if (entry == null) {
            return Optional.empty();
        }
        long start = environment.nanoTime();
        try {
            return Optional.of(schedule(entry, start));
        } catch (PluginFailure e) {
            return Optional.of(retry(entry, e.status(), start));
        } catch (RuntimeException | Error e) {
            // One pod that cannot be handled must not keep the others from their nodes.
            log.atError()
                    .addKeyValue("pod", entry.pod().key())
                    .setCause(e)
                    .log("scheduling cycle failed");
            return Optional.of(retry(entry, Status.error(e.toString()), start));
        }
    }

    private Outcome schedule(QueuedPod entry, long start) throws InterruptedException {
        PodInfo pod = entry.pod();
        if (cache.nodeCount() == 0) {
            nominations.set(pod, "");
            return park(entry, Set.of(), "no nodes available to schedule pods", start);
        }
        Framework framework = frameworks.get(pod.schedulerName());
        var state = new CycleState();
        NodeSelection.Result result = selections.get(pod.schedulerName()).select(state, pod);
        environment.observer().algorithmFinished(environment.nanoTime() - start);
        return switch (result) {
            case NodeSelection.Selected(var node) ->
                    assume(new Assumption(framework, state, entry, node, start));
            case NodeSelection.NoFit(var diagnosis) -> {
                PostFilterResult after = framework.postFilter(state, pod, diagnosis);
                after.nominatedNode().ifPresent(node -> nominations.set(pod, node));
                yield park(
                        entry,
                        diagnosis.plugins(),
                        (diagnosis.message() + " " + after.status().message()).strip(),
                        start);
            }
        };
    }

    private Outcome assume(Assumption assumption) {
        PodInfo pod = assumption.pod();
        String node = assumption.nodeName();
        nominations.set(pod, "");
        assumed.put(pod.key(), assumption);
        binding.add(assumption);
        place(pod.on(node));
        Status status = assumption.framework.reserve(assumption.state, pod, node);
        if (status.isSuccess()) {
            status = assumption.framework.permit(assumption.state, pod, node, assumption.wait);
        }
        return status.isSuccess() ? assumption : bindingFailed(assumption, status).orElseThrow();
    }

    /** The binding was written. The pod stays assumed until the informer shows it. */
    public void bound(Assumption assumption) {
        if (endBinding(assumption)) {
            long now = environment.nanoTime();
            environment
                    .observer()
                    .attemptFinished(
                            assumption.framework.profileName(),
                            SchedulerObserver.Result.SCHEDULED,
                            now - assumption.startNanos);
            environment
                    .observer()
                    .podScheduled(
                            assumption.entry.attempts(), now - assumption.entry.firstQueuedNanos());
        }
    }

    /** No binding was written. Returns the failure to report if the pod is still pending. */
    public Optional<Outcome.Failure> bindingFailed(Assumption assumption, Status status) {
        return endBinding(assumption) && forget(assumption)
                ? Optional.of(retry(assumption.entry, status, assumption.startNanos))
                : Optional.empty();
    }

    private boolean endBinding(Assumption assumption) {
        shared.waits().remove(assumption.pod().uid(), assumption.wait);
        return binding.remove(assumption);
    }

    /** Returns whether the pod was still assumed. */
    private boolean forget(Assumption assumption) {
        assumption.framework.unreserve(assumption.state, assumption.pod(), assumption.nodeName());
        if (!assumed.remove(assumption.pod().key(), assumption)) {
            // The pods that its deletion woke may have found its volumes still reserved.
            released(assumption.pod().on(assumption.nodeName()));
            return false;
        }
        cache.removePod(assumption.pod().key()).ifPresent(this::released);
        return true;
    }

    /**
     * Drops what only this leader knew: unfinished bindings, backoffs and unwritten nominations.
     */
    public void endTerm() {
        for (Assumption assumption : List.copyOf(binding)) {
            endBinding(assumption);
            forget(assumption);
        }
        queue.reset(assumed::containsKey)
                .forEach(pod -> nominations.set(pod, pod.nominatedNodeName()));
    }

    private Outcome.Failure park(QueuedPod entry, Set<String> plugins, String message, long start) {
        queue.park(entry, plugins);
        return failure(entry.pod(), true, message, start);
    }

    private Outcome.Failure retry(QueuedPod entry, Status status, long start) {
        queue.retry(entry);
        return failure(entry.pod(), status.isRejected(), status.message(), start);
    }

    private Outcome.Failure failure(PodInfo pod, boolean rejected, String message, long start) {
        environment
                .observer()
                .attemptFinished(
                        pod.schedulerName(),
                        rejected
                                ? SchedulerObserver.Result.UNSCHEDULABLE
                                : SchedulerObserver.Result.ERROR,
                        environment.nanoTime() - start);
        return new Outcome.Failure(
                pod, rejected, message, nominations.nominatedNode(pod.key()).orElse(""));
    }

    /** See {@link PodEvaluator}. */
    public Evaluation evaluate(Pod pod) {
        PodInfo pending = PodInfo.of(pod).on("");
        Framework framework = frameworks.get(pending.schedulerName());
        if (framework == null) {
            throw new IllegalArgumentException(
                    "no profile has the scheduler name \"" + pending.schedulerName() + '"');
        }
        Optional<PodInfo> placed = cache.removePod(pending.key());
        try {
            return Evaluator.evaluate(framework, cache, pending);
        } finally {
            placed.ifPresent(cache::putPod);
        }
    }

    /** See {@link NodeLossEvaluator}. A node that is not known yet has no pods. */
    public List<DisplacedPod> evaluateLoss(
            String nodeName, Function<Pod, Optional<String>> fenceObstacle) {
        return cache.findNode(nodeName)
                .map(node -> new NodeLossSimulation(cache, frameworks, node, fenceObstacle).run())
                .orElse(List.of());
    }

    public SchedulerObserver.Sizes sizes() {
        return new SchedulerObserver.Sizes(
                queue.size(SchedulerObserver.Queue.ACTIVE),
                queue.size(SchedulerObserver.Queue.BACKOFF),
                queue.size(SchedulerObserver.Queue.UNSCHEDULABLE),
                queue.size(SchedulerObserver.Queue.GATED),
                cache.nodeCount(),
                cache.podCount(),
                assumed.size());
    }
}
