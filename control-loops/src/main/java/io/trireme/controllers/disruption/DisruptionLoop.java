package io.trireme.controllers.disruption;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.ReplicationController;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudgetBuilder;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudgetSpec;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudgetStatus;
import io.trireme.api.pod.LabelMatcher;
import io.trireme.api.text.GoText;
import io.trireme.client.ApiClientException;
import io.trireme.client.ObjectKey;
import io.trireme.client.ResourceClient;
import io.trireme.client.informer.Informer;
import io.trireme.client.informer.OwnWrites;
import io.trireme.client.informer.RequiredInformers;
import io.trireme.client.queue.WorkQueue;
import io.trireme.controllers.cache.ClusterCaches;
import io.trireme.controllers.cache.MetadataCaches;
import io.trireme.controllers.disruption.OwnerScales.Answer;
import io.trireme.controllers.loop.ControlLoop;
import io.trireme.controllers.loop.Handlers;
import io.trireme.controllers.loop.LeaderTerm;
import io.trireme.controllers.loop.OwnerWrites;
import io.trireme.controllers.loop.QueueLoop;
import io.trireme.controllers.loop.Timelines;
import io.trireme.controllers.scale.Scales;
import io.trireme.controllers.workload.ReconcileTime;
import io.trireme.controllers.workload.SelectorText;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/** Keeps the status of PodDisruptionBudgets, and takes back conditions of evictions that failed. */
public final class DisruptionLoop {
    public static final String NAME = "disruption-controller";

    private static final String COMPONENT = "controllermanager";

    /** No event tells when an aggregated server that holds an owner responds again. */
    private static final Duration UNKNOWN_CHECK = Duration.ofMinutes(1);

    /** What there is to look at. */
    private sealed interface Key {
        record Budget(ObjectKey object) implements Key {}

        record Disrupted(ObjectKey pod) implements Key {}
    }

    /** What lives as long as the controller. */
    private record Parts(
            Informer<PodDisruptionBudget> budgets,
            Informer<Pod> pods,
            OwnerScales.Caches owners,
            MetadataCaches metadata,
            OwnWrites<PodDisruptionBudget> writes) {
        List<PodDisruptionBudget> budgetsOf(Pod pod) {
            return budgets.listNamespace(pod.getMetadata().getNamespace()).stream()
                    .filter(budget -> selects(budget, pod))
                    .toList();
        }

        List<Pod> podsOf(PodDisruptionBudget budget) {
            return pods.listNamespace(budget.getMetadata().getNamespace()).stream()
                    .filter(pod -> selects(budget, pod))
                    .toList();
        }

        private static boolean selects(PodDisruptionBudget budget, Pod pod) {
            return LabelMatcher.of(budget.getSpec().getSelector())
                    .matches(pod.getMetadata().getLabels());
        }
    }

    private final Parts parts;
    private final LeaderTerm term;
    private final Timelines<Key> timelines;
    private final OwnerScales scales;
    private final ResourceClient<PodDisruptionBudget> budgets;
    private final ResourceClient<Pod> pods;

    private DisruptionLoop(Parts parts, LeaderTerm term) {
        this.parts = parts;
        this.term = term;
        this.timelines = new Timelines<>(term);
        this.scales = new OwnerScales(parts.owners(), new Scales(parts.metadata(), term.client()));
        this.budgets = term.client().resource(PodDisruptionBudget.class);
        this.pods = term.client().resource(Pod.class);
    }

    /** The controller, watching from now on. */
    public static ControlLoop of(
            ClusterCaches caches,
            RequiredInformers informers,
            MetadataCaches metadata,
            int workers,
            MetricRegistry metrics) {
        WorkQueue<Key> queue = QueueLoop.queue(NAME, metrics);
        Informer<PodDisruptionBudget> budgets = informers.informer(PodDisruptionBudget.class);
        var parts =
                new Parts(
                        budgets,
                        caches.pods(),
                        new OwnerScales.Caches(
                                caches.deployments(),
                                caches.replicaSets(),
                                informers.informer(StatefulSet.class),
                                informers.informer(ReplicationController.class)),
                        metadata,
                        new OwnWrites<>(budgets));
        parts.budgets()
                .addHandler(
                        Handlers.each(budget -> queue.add(new Key.Budget(ObjectKey.of(budget)))));
        parts.pods().addHandler(Handlers.bothStates(pod -> wake(parts, queue, pod)));
        wakeOnScale(parts, queue);
        metadata.addHandlers(resource ->
                Handlers.of(
                        owner -> {
                            if (resource.scalable()) {
                                wakeUncounted(budgets, queue, owner);
                            }
                        },
                        (_, _) -> {},
                        _ -> {}));
        return QueueLoop.of(
                NAME,
                COMPONENT,
                workers,
                queue,
                term -> new DisruptionLoop(parts, term)::reconcile);
    }

    private static void wake(Parts parts, WorkQueue<Key> queue, Pod pod) {
        List<PodDisruptionBudget> guards = parts.budgetsOf(pod);
        guards.forEach(budget -> queue.add(new Key.Budget(ObjectKey.of(budget))));
        if (guards.size() > 1 || StaleCondition.since(pod).isPresent()) {
            queue.add(new Key.Disrupted(ObjectKey.of(pod)));
        }
    }

    /**
     * Wakes the budgets that select a workload's template when its spec changes. No pod may change
     * when it is scaled, as when a StatefulSet waits for an unavailable pod.
     */
    private static void wakeOnScale(Parts parts, WorkQueue<Key> queue) {
        var owners = parts.owners();
        wakeOnScale(parts, queue, owners.deployments(), one -> one.getSpec().getTemplate());
        wakeOnScale(parts, queue, owners.replicaSets(), one -> one.getSpec().getTemplate());
        wakeOnScale(parts, queue, owners.statefulSets(), one -> one.getSpec().getTemplate());
        wakeOnScale(
                parts, queue, owners.replicationControllers(), one -> one.getSpec().getTemplate());
    }

    private static <T extends HasMetadata> void wakeOnScale(
            Parts parts,
            WorkQueue<Key> queue,
            Informer<T> owners,
            Function<T, PodTemplateSpec> template) {
        owners.addHandler(
                Handlers.of(
                        _ -> {},
                        (before, after) -> {
                            ObjectMeta owner = after.getMetadata();
                            if (!Objects.equals(
                                    before.getMetadata().getGeneration(), owner.getGeneration())) {
                                Pod pod =
                                        new PodBuilder()
                                                .withMetadata(template.apply(after).getMetadata())
                                                .editOrNewMetadata()
                                                .withNamespace(owner.getNamespace())
                                                .endMetadata()
                                                .build();
                                parts.budgetsOf(pod)
                                        .forEach(budget ->
                                                queue.add(new Key.Budget(ObjectKey.of(budget))));
                            }
                        },
                        _ -> {}));
    }

    /** An owner that appears, perhaps of a new kind, may be the one that a budget has missed. */
    private static void wakeUncounted(
            Informer<PodDisruptionBudget> budgets, WorkQueue<Key> queue, HasMetadata owner) {
        Optional.ofNullable(owner.getMetadata().getNamespace()).stream()
                .flatMap(namespace -> budgets.listNamespace(namespace).stream())
                .filter(BudgetPlan::needsScale)
                .forEach(budget -> queue.add(new Key.Budget(ObjectKey.of(budget))));
    }

    private Optional<Duration> reconcile(Key key) throws InterruptedException {
        return switch (key) {
            case Key.Budget(ObjectKey object) -> reconcileBudget(object);
            case Key.Disrupted(ObjectKey pod) -> reconcilePod(pod);
        };
    }

    private Optional<Duration> reconcileBudget(ObjectKey key) throws InterruptedException {
        if (parts.budgets().find(key).isEmpty()) {
            parts.writes().forget(key);
            timelines.forget(new Key.Budget(key));
            return Optional.empty();
        }
        if (parts.metadata().catalog().isEmpty()) {
            return Optional.of(MetadataCaches.CATALOG_WAIT);
        }
        Optional<PodDisruptionBudget> settled = parts.writes().findSettled(key);
        if (settled.isEmpty()) {
            return Optional.of(OwnerWrites.CACHE_WAIT);
        }
        PodDisruptionBudget budget = settled.get();
        try {
            return count(key, budget);
        } catch (ApiClientException e) {
            if (!e.isConflict() && !e.isNotFound()) {
                fail(key, budget, e.getMessage());
            }
            throw e;
        }
    }

    private Optional<Duration> count(ObjectKey key, PodDisruptionBudget budget)
            throws InterruptedException {
        List<Pod> selected = parts.podsOf(budget);
        if (selected.isEmpty()) {
            term.events().normal(budget, "NoPods", "No matching pods found");
        }
        int scale = 0;
        if (BudgetPlan.needsScale(budget)) {
            switch (scales.of(selected)) {
                case Answer.Known(int replicas, boolean unmanaged) -> {
                    scale = replicas;
                    if (unmanaged) {
                        term.events()
                                .warning(budget, "UnmanagedPods", unmanagedPods(budget.getSpec()));
                    }
                }
                case Answer.Unknown(String reason) -> {
                    term.events()
                            .warning(
                                    budget,
                                    "CalculateExpectedPodCountFailed",
                                    "Failed to calculate the number of expected pods: " + reason);
                    fail(key, budget, reason);
                    return Optional.of(UNKNOWN_CHECK);
                }
            }
        }
        BudgetPlan plan =
                BudgetPlan.of(budget, selected, scale, timelines.begin(new Key.Budget(key)));
        for (Pod pod : plan.overdue()) {
            term.events()
                    .warning(
                            pod,
                            "NotDeleted",
                            "Pod was expected by PDB " + key + " to be deleted but it wasn't");
        }
        write(key, budget, plan.status());
        return plan.lookAgain();
    }

    private static String unmanagedPods(PodDisruptionBudgetSpec spec) {
        return "Pods selected by this PodDisruptionBudget (selector: "
                + SelectorText.of(spec.getSelector())
                + ") were found to be unmanaged. As a result, the status of the PDB cannot be"
                + " calculated correctly, which may result in undefined behavior. To account for"
                + " these pods please set \".spec.minAvailable\" field of the PDB to an integer"
                + " value.";
    }

    private void fail(ObjectKey key, PodDisruptionBudget budget, String why)
            throws InterruptedException {
        write(key, budget, BudgetPlan.failed(budget, why, term.clock().instant()));
    }

    private void write(ObjectKey key, PodDisruptionBudget budget, PodDisruptionBudgetStatus status)
            throws InterruptedException {
        if (!status.equals(budget.getStatus())) {
            var changed = new PodDisruptionBudgetBuilder(budget).withStatus(status).build();
            parts.writes().wrote(key, budgets.updateStatus(changed));
        }
    }

    private Optional<Duration> reconcilePod(ObjectKey key) throws InterruptedException {
        Optional<Pod> cached = parts.pods().find(key);
        if (cached.flatMap(StaleCondition::since).isEmpty()) {
            timelines.forget(new Key.Disrupted(key));
        }
        if (cached.isEmpty()) {
            return Optional.empty();
        }
        Pod pod = cached.get();
        List<PodDisruptionBudget> guards = parts.budgetsOf(pod);
        if (guards.size() > 1) {
            String first = guards.getFirst().getMetadata().getName();
            term.events()
                    .warning(
                            pod,
                            "MultiplePodDisruptionBudgets",
                            "Pod %s/%s matches multiple PodDisruptionBudgets.  Chose %s arbitrarily."
                                    .formatted(
                                            GoText.quoted(key.namespace()),
                                            GoText.quoted(key.name()),
                                            GoText.quoted(first)));
        }
        ReconcileTime time = timelines.begin(new Key.Disrupted(key));
        Optional<Duration> left =
                StaleCondition.since(pod)
                        .map(since -> time.remaining(since, StaleCondition.AGE_MAX));
        if (left.isPresent() && !left.get().isPositive()) {
            Pod _ = pods.updateStatus(StaleCondition.cleared(pod, time.wall()));
            return Optional.empty();
        }
        return left;
    }
}
