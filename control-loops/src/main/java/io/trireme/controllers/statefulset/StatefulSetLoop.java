package io.trireme.controllers.statefulset;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.ControllerRevision;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import io.trireme.api.pod.LabelMatcher;
import io.trireme.client.ObjectKey;
import io.trireme.client.ResourceClient;
import io.trireme.client.informer.Informer;
import io.trireme.client.informer.RequiredInformers;
import io.trireme.client.queue.WorkQueue;
import io.trireme.controllers.cache.ClusterCaches;
import io.trireme.controllers.history.RevisionHistory;
import io.trireme.controllers.history.RevisionHistory.Workload;
import io.trireme.controllers.history.TemplateData;
import io.trireme.controllers.history.Versions;
import io.trireme.controllers.history.WorkloadCaches;
import io.trireme.controllers.loop.AdmissionBrake;
import io.trireme.controllers.loop.ControlLoop;
import io.trireme.controllers.loop.EarlierTerms;
import io.trireme.controllers.loop.Failures;
import io.trireme.controllers.loop.Handlers;
import io.trireme.controllers.loop.LeaderTerm;
import io.trireme.controllers.loop.OwnerWaker;
import io.trireme.controllers.loop.OwnerWrites;
import io.trireme.controllers.loop.QueueLoop;
import io.trireme.controllers.loop.Timelines;
import io.trireme.controllers.statefulset.StatefulSetState.Version;
import io.trireme.controllers.statefulset.StatefulSetStatusPlan.Revisions;
import io.trireme.controllers.workload.ClaimPlan;
import io.trireme.controllers.workload.Claims;
import io.trireme.controllers.workload.ReadyTimes;
import io.trireme.controllers.workload.SlowStart;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Keeps the pods of StatefulSets, each with its name and claims. */
public final class StatefulSetLoop {
    public static final String NAME = "statefulset-controller";

    /** Calls at once for one set whose pods come and go in parallel. */
    private static final int PARALLEL = 48;

    private static final String HASH_LABEL = "controller.kubernetes.io/hash";

    private final StatefulSetCaches caches;
    private final LeaderTerm term;
    private final Timelines<ObjectKey> timelines;
    private final AdmissionBrake brake;
    private final EarlierTerms<StatefulSet> earlier;
    private final ResourceClient<StatefulSet> sets;
    private final ResourceClient<Pod> pods;
    private final RevisionHistory<StatefulSet> history;
    private final SlowStart slowStart = new SlowStart(PARALLEL);

    private StatefulSetLoop(StatefulSetCaches caches, LeaderTerm term) {
        this.caches = caches;
        this.term = term;
        this.timelines = new Timelines<>(term);
        this.brake = new AdmissionBrake(term);
        this.earlier =
                new EarlierTerms<>(
                        term,
                        StatefulSet.class,
                        caches.own().workloads(),
                        caches.own().pods(),
                        caches.own().writes());
        this.sets = term.client().resource(StatefulSet.class);
        this.pods = term.client().resource(Pod.class);
        this.history = new RevisionHistory<>(caches.own(), term, StatefulSet.class, HASH_LABEL);
    }

    /** The controller, watching from now on. */
    public static ControlLoop of(
            ClusterCaches shared,
            RequiredInformers informers,
            int workers,
            MetricRegistry metrics) {
        WorkQueue<ObjectKey> queue = QueueLoop.queue(NAME, metrics);
        var caches =
                new StatefulSetCaches(
                        WorkloadCaches.of(informers.informer(StatefulSet.class), shared),
                        informers.informer(PersistentVolumeClaim.class));
        caches.own().wakeOnLostRevision("StatefulSet", queue);
        Informer<StatefulSet> sets = caches.own().workloads();
        sets.addHandler(Handlers.each(set -> queue.add(ObjectKey.of(set))));
        shared.pods()
                .addHandler(
                        new OwnerWaker<>(
                                        queue,
                                        "StatefulSet",
                                        sets,
                                        StatefulSetLoop::selects,
                                        shared.namespaces())
                                .withSize(StatefulSetLoop::podsAtOnce));
        // A pod can't be made while the claim of an earlier one is still being deleted.
        caches.claims().addHandler(Handlers.deleted(claim -> wakeUser(sets, queue, claim)));
        return QueueLoop.of(
                NAME, workers, queue, term -> new StatefulSetLoop(caches, term)::reconcile);
    }

    private static void wakeUser(
            Informer<StatefulSet> sets, WorkQueue<ObjectKey> queue, PersistentVolumeClaim claim) {
        sets.listNamespace(claim.getMetadata().getNamespace()).stream()
                .filter(set -> ClaimTemplates.mayOwn(set, claim.getMetadata().getName()))
                .forEach(set -> queue.add(ObjectKey.of(set)));
    }

    /** By labels and name: a pod without an ordinal has no place in the set. */
    private static boolean selects(StatefulSet set, Pod pod) {
        return LabelMatcher.of(set.getSpec().getSelector()).matches(pod.getMetadata().getLabels())
                && PodIdentity.ordinal(set, pod).isPresent();
    }

    /** In order the next pod waits for each change of the last. */
    private static int podsAtOnce(StatefulSet set) {
        return StatefulSetState.ordered(set) ? 1 : StatefulSetState.replicas(set);
    }

    private Optional<Duration> reconcile(ObjectKey key) throws InterruptedException {
        if (caches.own().workloads().find(key).isEmpty()) {
            caches.own().forget(key);
            timelines.forget(key);
            return Optional.empty();
        }
        boolean caughtUp = earlier.caughtUp();
        Optional<StatefulSet> settled = caches.own().findSettled(key);
        if (settled.isEmpty()) {
            return Optional.of(OwnerWrites.CACHE_WAIT);
        }
        StatefulSet set = settled.get();
        var candidates = ClusterCaches.candidates(caches.own().pods(), set);
        var claims = ClaimPlan.of(set, pod -> selects(set, pod), candidates);
        List<Pod> owned = new Claims<>(sets, pods).claim(set, PodIdentity.reference(set), claims);
        owned =
                ReadyTimes.corrected(
                        owned, set.getSpec().getMinReadySeconds(), timelines.begin(key));
        return set.getMetadata().getDeletionTimestamp() == null
                ? advance(set, owned, caughtUp)
                : updateStatus(set, Revisions.stored(set), owned);
    }

    /** One step towards what the set asks for; the status tells how far it is, even on failure. */
    private Optional<Duration> advance(StatefulSet set, List<Pod> owned, boolean caughtUp)
            throws InterruptedException {
        Workload<StatefulSet> workload = workload(set, owned);
        Versions versions = history.record(workload);
        ControllerRevision current =
                Optional.ofNullable(set.getStatus())
                        .flatMap(status -> versions.find(status.getCurrentRevision()))
                        .orElse(versions.present());
        var state =
                new StatefulSetState(
                        set,
                        version(current),
                        version(versions.present()),
                        owned,
                        caches.claims(set, owned));
        var plan = StatefulSetPlan.of(state, term.clock().instant());
        if (!plan.isEmpty()
                && !caughtUp
                && !earlier.shown(set, set.getSpec().getSelector(), owned)) {
            return Optional.of(OwnerWrites.CACHE_WAIT);
        }
        Map<String, Pod> podsByName = new TreeMap<>();
        owned.forEach(pod -> podsByName.put(pod.getMetadata().getName(), pod));
        var failures = new Failures();
        failures.addAll(act(state, plan, podsByName));
        failures.attempt(() -> history.truncate(workload, versions));
        var revisions =
                new Revisions(
                        current.getMetadata().getName(),
                        versions.present().getMetadata().getName(),
                        versions.collisionCount());
        Optional<Duration> lookAgain = updateStatus(set, revisions, podsByName.values());
        failures.throwFirst();
        return lookAgain;
    }

    private static Workload<StatefulSet> workload(StatefulSet set, List<Pod> owned) {
        Set<String> used = owned.stream().map(PodIdentity::revision).collect(Collectors.toSet());
        used.add(Revisions.stored(set).current());
        return new Workload<>(
                set,
                PodIdentity.reference(set),
                set.getSpec().getSelector(),
                set.getSpec().getTemplate(),
                set.getStatus() == null ? null : set.getStatus().getCollisionCount(),
                revision -> used.contains(revision.getMetadata().getName()),
                set.getSpec().getRevisionHistoryLimit(),
                false);
    }

    private static Version version(ControllerRevision revision) {
        return new Version(revision.getMetadata().getName(), TemplateData.template(revision));
    }

    /**
     * Does what is planned.
     *
     * @param podsByName brought up to date with what was done
     * @return failures
     */
    private List<RuntimeException> act(
            StatefulSetState state, StatefulSetPlan plan, Map<String, Pod> podsByName)
            throws InterruptedException {
        var actor =
                new StatefulPods(state.set(), caches.own().writes().ofDependents(), term, brake);
        var changes = calls(actor, plan.changes());
        var changed = state.ordered() ? SlowStart.inOrder(changes) : slowStart.runAll(changes);
        boolean blocked = state.ordered() && !changed.failures().isEmpty();
        var created = slowStart.run(calls(actor, blocked ? List.of() : plan.creations()));
        List<RuntimeException> failures = new ArrayList<>();
        for (var outcome : List.of(changed, created)) {
            outcome.results().stream()
                    .flatMap(Optional::stream)
                    .forEach(pod -> podsByName.put(pod.getMetadata().getName(), pod));
            failures.addAll(outcome.failures());
        }
        return failures;
    }

    private static List<Callable<Optional<Pod>>> calls(StatefulPods actor, List<PodWork> work) {
        return IntStream.range(0, work.size())
                .<Callable<Optional<Pod>>>mapToObj(i -> () -> actor.act(work.get(i)))
                .toList();
    }

    private Optional<Duration> updateStatus(
            StatefulSet set, Revisions revisions, Collection<Pod> present)
            throws InterruptedException {
        var plan = StatefulSetStatusPlan.of(set, revisions, present, term.clock().instant());
        if (plan.differs(set)) {
            StatefulSet changed = new StatefulSetBuilder(set).withStatus(plan.status()).build();
            caches.own().writes().ofOwner().wrote(ObjectKey.of(set), sets.updateStatus(changed));
        }
        return plan.lookAgain();
    }
}
