package io.trireme.controllers.deployment;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentStatus;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.trireme.api.pod.LabelMatcher;
import io.trireme.api.pod.PodStates;
import io.trireme.client.ApiClientException;
import io.trireme.client.ObjectKey;
import io.trireme.client.ResourceClient;
import io.trireme.client.queue.WorkQueue;
import io.trireme.controllers.cache.ClusterCaches;
import io.trireme.controllers.deployment.DeploymentAction.UpdateStatus;
import io.trireme.controllers.loop.ControlLoop;
import io.trireme.controllers.loop.Handlers;
import io.trireme.controllers.loop.LeaderTerm;
import io.trireme.controllers.loop.OwnerWaker;
import io.trireme.controllers.loop.OwnerWrites;
import io.trireme.controllers.loop.QueueLoop;
import io.trireme.controllers.loop.Timelines;
import io.trireme.controllers.workload.ClaimPlan;
import io.trireme.controllers.workload.Claims;
import io.trireme.controllers.workload.Counts;
import io.trireme.controllers.workload.Owners;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Rolls Deployments out: reads the caches, plans, acts. */
public final class DeploymentLoop {
    public static final String NAME = "deployment-controller";

    /** No event reports that admission has stopped changing ReplicaSets. */
    private static final Duration BLOCKED_CHECK = Duration.ofSeconds(30);

    private final ClusterCaches caches;
    private final OwnerWrites<Deployment, ReplicaSet> writes;
    private final LeaderTerm term;
    private final Timelines<ObjectKey> timelines;
    private final ResourceClient<Deployment> deployments;
    private final ResourceClient<ReplicaSet> sets;

    private DeploymentLoop(
            ClusterCaches caches, OwnerWrites<Deployment, ReplicaSet> writes, LeaderTerm term) {
        this.caches = caches;
        this.writes = writes;
        this.term = term;
        this.timelines = new Timelines<>(term);
        this.deployments = term.client().resource(Deployment.class);
        this.sets = term.client().resource(ReplicaSet.class);
    }

    /** The controller, watching from now on. */
    public static ControlLoop of(ClusterCaches caches, int workers, MetricRegistry metrics) {
        WorkQueue<ObjectKey> queue = QueueLoop.queue(NAME, metrics);
        var writes = new OwnerWrites<>(caches.replicaSets(), caches.deployments());
        caches.deployments().addHandler(Handlers.each(one -> queue.add(ObjectKey.of(one))));
        caches.replicaSets()
                .addHandler(
                        new OwnerWaker<>(
                                queue,
                                "Deployment",
                                caches.deployments(),
                                DeploymentLoop::selects,
                                caches.namespaces()));
        caches.pods()
                .addHandler(
                        Handlers.of(
                                _ -> {},
                                (before, after) -> {
                                    if (PodStates.finished(after) && !PodStates.finished(before)) {
                                        wakeRecreate(caches, queue, after);
                                    }
                                },
                                pod -> wakeRecreate(caches, queue, pod)));
        return QueueLoop.of(
                NAME, workers, queue, term -> new DeploymentLoop(caches, writes, term)::reconcile);
    }

    static OwnerReference reference(Deployment deployment) {
        return Owners.controllerReference(deployment, "apps/v1", "Deployment");
    }

    private static boolean selects(Deployment deployment, ReplicaSet set) {
        return LabelMatcher.of(deployment.getSpec().getSelector())
                .matches(set.getMetadata().getLabels());
    }

    /** Recreate waits for old pods to end, which shows in no ReplicaSet. */
    private static void wakeRecreate(ClusterCaches caches, WorkQueue<ObjectKey> queue, Pod pod) {
        Owners.controllerOf(pod)
                .filter(reference -> reference.getKind().equals("ReplicaSet"))
                .map(reference ->
                        new ObjectKey(pod.getMetadata().getNamespace(), reference.getName()))
                .flatMap(caches.replicaSets()::find)
                .flatMap(Owners::controllerOf)
                .map(reference ->
                        new ObjectKey(pod.getMetadata().getNamespace(), reference.getName()))
                .flatMap(caches.deployments()::find)
                .filter(DeploymentState::recreates)
                .ifPresent(deployment -> queue.add(ObjectKey.of(deployment)));
    }

    private Optional<Duration> reconcile(ObjectKey key) throws InterruptedException {
        if (caches.deployments().find(key).isEmpty()) {
            writes.forget(key);
            timelines.forget(key);
            return Optional.empty();
        }
        Optional<Deployment> settled = writes.findSettled(key);
        return settled.isPresent()
                ? advance(key, settled.get())
                : Optional.of(OwnerWrites.CACHE_WAIT);
    }

    private Optional<Duration> advance(ObjectKey key, Deployment deployment)
            throws InterruptedException {
        LabelMatcher selector = LabelMatcher.of(deployment.getSpec().getSelector());
        if (selector.matchesEverything()) {
            refuse(key, deployment);
            return Optional.empty();
        }
        List<ReplicaSet> owned = claim(deployment, selector);
        var plan =
                DeploymentPlan.of(
                        deployment, owned, oldPodsRemain(deployment, owned), timelines.begin(key));
        var step = new DeploymentStep(key, deployment, writes, term);
        try {
            for (DeploymentAction action : plan.actions()) {
                if (!step.act(action)) {
                    return step.blocked().isPresent()
                            ? block(new DeploymentState(deployment, owned), step)
                            : Optional.empty();
                }
            }
        } catch (ApiClientException e) {
            // The old ReplicaSets may be what fills the quota. A conflict is retried at once.
            if (!e.isConflict()) {
                for (DeploymentAction deletion : DeploymentPlan.cleanup(deployment, owned)) {
                    boolean _ = step.act(deletion);
                }
            }
            throw e;
        }
        return plan.lookAgain();
    }

    private Optional<Duration> block(DeploymentState state, DeploymentStep step)
            throws InterruptedException {
        String message = step.blocked().orElseThrow();
        DeploymentStatus status = StatusPlan.blocked(state, message, term.clock().instant());
        if (!status.equals(StatusPlan.current(state.deployment()))) {
            boolean _ = step.act(new UpdateStatus(status));
            term.events().warning(state.deployment(), Conditions.SET_MODIFIED, message);
        }
        return Optional.of(BLOCKED_CHECK);
    }

    private void refuse(ObjectKey key, Deployment deployment) throws InterruptedException {
        term.events()
                .warning(
                        deployment,
                        "SelectingAll",
                        "This deployment is selecting all pods. A non-empty selector is required.");
        DeploymentStatus status = StatusPlan.copy(deployment);
        Long generation = deployment.getMetadata().getGeneration();
        if (Counts.orZero(status.getObservedGeneration()) < Counts.orZero(generation)) {
            status.setObservedGeneration(generation);
            boolean _ =
                    new DeploymentStep(key, deployment, writes, term).act(new UpdateStatus(status));
        }
    }

    private List<ReplicaSet> claim(Deployment deployment, LabelMatcher selector)
            throws InterruptedException {
        var candidates = ClusterCaches.candidates(caches.replicaSets(), deployment);
        var plan = ClaimPlan.of(deployment, selector, candidates);
        return new Claims<>(deployments, sets).claim(deployment, reference(deployment), plan);
    }

    private boolean oldPodsRemain(Deployment deployment, List<ReplicaSet> owned) {
        return DeploymentState.recreates(deployment)
                && new DeploymentState(deployment, owned)
                        .old().stream()
                                .flatMap(set ->
                                        caches
                                                .pods()
                                                .byIndex(
                                                        ClusterCaches.CONTROLLER,
                                                        set.getMetadata().getUid())
                                                .stream())
                                .anyMatch(pod -> !PodStates.finished(pod));
    }
}
