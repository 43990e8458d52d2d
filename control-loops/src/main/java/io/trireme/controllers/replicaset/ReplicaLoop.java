package io.trireme.controllers.replicaset;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.trireme.api.pod.PodStates;
import io.trireme.client.ObjectKey;
import io.trireme.client.ResourceClient;
import io.trireme.client.informer.Informer;
import io.trireme.client.queue.WorkQueue;
import io.trireme.controllers.cache.ClusterCaches;
import io.trireme.controllers.loop.AdmissionBrake;
import io.trireme.controllers.loop.ControlLoop;
import io.trireme.controllers.loop.EarlierTerms;
import io.trireme.controllers.loop.Handlers;
import io.trireme.controllers.loop.LeaderTerm;
import io.trireme.controllers.loop.OwnedPods;
import io.trireme.controllers.loop.OwnerWaker;
import io.trireme.controllers.loop.OwnerWrites;
import io.trireme.controllers.loop.QueueLoop;
import io.trireme.controllers.loop.Timelines;
import io.trireme.controllers.workload.ClaimPlan;
import io.trireme.controllers.workload.Claims;
import io.trireme.controllers.workload.Owners;
import io.trireme.controllers.workload.PodTemplates;
import io.trireme.controllers.workload.ReadyTimes;
import io.trireme.controllers.workload.ReconcileTime;
import io.trireme.controllers.workload.SlowStart;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;

/**
 * Keeps each object of a kind at its number of pods.
 *
 * @param <T> ReplicaSet, or one that can be seen as such
 */
public final class ReplicaLoop<T extends HasMetadata> {
    /** Calls at once for one owner; more would only queue at the API server. */
    private static final int PARALLEL = 48;

    private final Known<T> known;
    private final LeaderTerm term;
    private final Timelines<ObjectKey> timelines;
    private final AdmissionBrake brake;
    private final EarlierTerms<T> earlier;
    private final ResourceClient<T> owners;
    private final ResourceClient<Pod> pods;
    private final SlowStart slowStart = new SlowStart(PARALLEL);

    /** What outlives a term. */
    private record Known<T extends HasMetadata>(
            ReplicaKind<T> kind,
            Informer<T> owners,
            ClusterCaches caches,
            OwnerWrites<T, Pod> writes) {}

    private ReplicaLoop(Known<T> known, LeaderTerm term) {
        this.known = known;
        this.term = term;
        this.timelines = new Timelines<>(term);
        this.brake = new AdmissionBrake(term);
        this.earlier =
                new EarlierTerms<>(
                        term,
                        known.kind().type(),
                        known.owners(),
                        known.caches().pods(),
                        known.writes());
        this.owners = term.client().resource(known.kind().type());
        this.pods = term.client().resource(Pod.class);
    }

    /**
     * The controller of a kind, watching from now on.
     *
     * @param component as its events name it
     */
    public static <T extends HasMetadata> ControlLoop of(
            String name,
            String component,
            ReplicaKind<T> kind,
            Informer<T> owners,
            ClusterCaches caches,
            int workers,
            MetricRegistry metrics) {
        WorkQueue<ObjectKey> queue = QueueLoop.queue(name, metrics);
        var known = new Known<>(kind, owners, caches, new OwnerWrites<>(caches.pods(), owners));
        owners.addHandler(Handlers.each(owner -> queue.add(ObjectKey.of(owner))));
        caches.pods()
                .addHandler(
                        new OwnerWaker<>(
                                        queue,
                                        kind.name(),
                                        owners,
                                        kind::selects,
                                        caches.namespaces())
                                .withSize(one -> ReplicaSetPlan.wanted(kind.view().apply(one))));
        return QueueLoop.of(
                name, component, workers, queue, term -> new ReplicaLoop<>(known, term)::reconcile);
    }

    private Optional<Duration> reconcile(ObjectKey key) throws InterruptedException {
        Optional<T> cached = known.owners().find(key);
        if (cached.isEmpty()) {
            known.writes().forget(key);
            timelines.forget(key);
            return Optional.empty();
        }
        LabelSelector selector = known.kind().view().apply(cached.get()).getSpec().getSelector();
        actor(cached.get()).resolveDoubt(selector);
        boolean caughtUp = earlier.caughtUp();
        Optional<T> settled = known.writes().findSettled(key);
        return settled.isPresent()
                ? advance(key, settled.get(), caughtUp)
                : Optional.of(OwnerWrites.CACHE_WAIT);
    }

    private OwnedPods actor(T owner) {
        return new OwnedPods(owner, known.writes().ofDependents(), term);
    }

    private Optional<Duration> advance(ObjectKey key, T owner, boolean caughtUp)
            throws InterruptedException {
        ReplicaSet set = known.kind().view().apply(owner);
        ReconcileTime time = timelines.begin(key);
        List<Pod> owned =
                ReadyTimes.corrected(claim(owner), set.getSpec().getMinReadySeconds(), time);
        Instant now = time.wall();
        ReplicaSetPlan plan = ReplicaSetPlan.of(set, owned, related(owner, owned), now);
        if (plan.difference() != 0
                && !caughtUp
                && !earlier.shown(owner, set.getSpec().getSelector(), owned)) {
            return Optional.of(OwnerWrites.CACHE_WAIT);
        }
        List<RuntimeException> failures = act(actor(owner), owner, set, plan);
        Optional<String> failure = failures.stream().findFirst().map(Throwable::getMessage);
        var status = ReplicaSetStatusPlan.of(set, owned, failure, plan.difference(), now);
        T changed = known.kind().withStatus().apply(owner, status.status());
        // Compared as ReplicaSets, since the kind may lack a field.
        if (!Objects.equals(known.kind().view().apply(changed).getStatus(), set.getStatus())) {
            known.writes().ofOwner().wrote(key, owners.updateStatus(changed));
        }
        if (!failures.isEmpty()) {
            throw failures.getFirst();
        }
        return status.lookAgain();
    }

    private List<Pod> claim(T owner) throws InterruptedException {
        var all =
                ClaimPlan.of(
                        owner,
                        pod -> known.kind().selects(owner, pod),
                        ClusterCaches.candidates(known.caches().pods(), owner));
        // Pods that have finished or are terminating keep their owners.
        var plan = new ClaimPlan<>(all.owned(), active(all.adopt()), active(all.release()));
        return new Claims<>(owners, pods).claim(owner, known.kind().reference(owner), plan);
    }

    private static List<Pod> active(List<Pod> pods) {
        return pods.stream().filter(PodStates::active).toList();
    }

    /** Pods of all ReplicaSets with the same owner; they decide how full a node is. */
    private List<Pod> related(T owner, List<Pod> owned) {
        Optional<OwnerReference> above = Owners.controllerOf(owner);
        if (above.isEmpty()) {
            return owned;
        }
        List<Pod> related = new ArrayList<>(owned);
        ClusterCaches caches = known.caches();
        for (ReplicaSet sibling :
                caches.replicaSets().byIndex(ClusterCaches.CONTROLLER, above.get().getUid())) {
            String uid = sibling.getMetadata().getUid();
            if (!uid.equals(owner.getMetadata().getUid())) {
                related.addAll(caches.pods().byIndex(ClusterCaches.CONTROLLER, uid));
            }
        }
        return related;
    }

    private List<RuntimeException> act(
            OwnedPods actor, T owner, ReplicaSet set, ReplicaSetPlan plan)
            throws InterruptedException {
        if (plan.create() > 0) {
            Pod pod =
                    PodTemplates.newPod(
                            owner, known.kind().reference(owner), set.getSpec().getTemplate());
            return actor.create(
                            Collections.nCopies(plan.create(), pod),
                            slowStart,
                            brake,
                            (_, stored) ->
                                    ClaimPlan.claims(owner, set.getSpec().getSelector(), stored))
                    .failures();
        }
        if (plan.delete().isEmpty()) {
            return List.of();
        }
        List<Callable<Boolean>> deletions = new ArrayList<>();
        plan.delete().forEach(pod -> deletions.add(() -> actor.delete(pod)));
        return slowStart.runAll(deletions).failures();
    }
}
