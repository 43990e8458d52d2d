package io.trireme.controllers.daemonset;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.ControllerRevision;
import io.fabric8.kubernetes.api.model.apps.DaemonSet;
import io.fabric8.kubernetes.api.model.apps.DaemonSetBuilder;
import io.trireme.api.pod.LabelMatcher;
import io.trireme.client.ObjectKey;
import io.trireme.client.PatchType;
import io.trireme.client.ResourceClient;
import io.trireme.client.informer.Informer;
import io.trireme.client.informer.RequiredInformers;
import io.trireme.client.queue.WorkQueue;
import io.trireme.controllers.cache.ClusterCaches;
import io.trireme.controllers.history.RevisionHistory;
import io.trireme.controllers.history.RevisionHistory.Workload;
import io.trireme.controllers.history.Versions;
import io.trireme.controllers.history.WorkloadCaches;
import io.trireme.controllers.loop.AdmissionBrake;
import io.trireme.controllers.loop.ControlLoop;
import io.trireme.controllers.loop.EarlierTerms;
import io.trireme.controllers.loop.Failures;
import io.trireme.controllers.loop.Handlers;
import io.trireme.controllers.loop.LeaderTerm;
import io.trireme.controllers.loop.OwnedPods;
import io.trireme.controllers.loop.OwnerWaker;
import io.trireme.controllers.loop.OwnerWrites;
import io.trireme.controllers.loop.QueueLoop;
import io.trireme.controllers.loop.Timelines;
import io.trireme.controllers.workload.ClaimPlan;
import io.trireme.controllers.workload.Claims;
import io.trireme.controllers.workload.Counts;
import io.trireme.controllers.workload.ReadyTimes;
import io.trireme.controllers.workload.ReconcileTime;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Keeps a pod of each DaemonSet on every node that it asks for. */
public final class DaemonSetLoop {
    public static final String NAME = "daemonset-controller";

    private final WorkloadCaches<DaemonSet> caches;
    private final Informer<Node> nodes;
    private final FailureBackoff backoff = new FailureBackoff();
    private final LeaderTerm term;
    private final Timelines<ObjectKey> timelines;
    private final AdmissionBrake brake;
    private final EarlierTerms<DaemonSet> earlier;
    private final ResourceClient<DaemonSet> sets;
    private final ResourceClient<Pod> pods;
    private final RevisionHistory<DaemonSet> history;

    private DaemonSetLoop(WorkloadCaches<DaemonSet> caches, Informer<Node> nodes, LeaderTerm term) {
        this.caches = caches;
        this.nodes = nodes;
        this.term = term;
        this.timelines = new Timelines<>(term);
        this.brake = new AdmissionBrake(term);
        this.earlier =
                new EarlierTerms<>(
                        term, DaemonSet.class, caches.workloads(), caches.pods(), caches.writes());
        this.sets = term.client().resource(DaemonSet.class);
        this.pods = term.client().resource(Pod.class);
        this.history = new RevisionHistory<>(caches, term, DaemonSet.class, DaemonPods.HASH);
    }

    /** The controller, watching from now on. */
    public static ControlLoop of(
            ClusterCaches shared,
            RequiredInformers informers,
            int workers,
            MetricRegistry metrics) {
        WorkQueue<ObjectKey> queue = QueueLoop.queue(NAME, metrics);
        Informer<DaemonSet> sets = informers.informer(DaemonSet.class);
        var caches = WorkloadCaches.of(sets, shared);
        caches.wakeOnLostRevision(DaemonPods.KIND, queue);
        sets.addHandler(Handlers.each(set -> queue.add(ObjectKey.of(set))));
        shared.pods()
                .addHandler(
                        new OwnerWaker<>(
                                        queue,
                                        DaemonPods.KIND,
                                        sets,
                                        DaemonSetLoop::selects,
                                        shared.namespaces())
                                .withSize(DaemonSetLoop::nodesWanted));
        shared.nodes().addHandler(new NodeChanges(sets, shared.pods(), queue));
        return QueueLoop.of(
                NAME,
                workers,
                queue,
                term -> new DaemonSetLoop(caches, shared.nodes(), term)::reconcile);
    }

    private static boolean selects(DaemonSet set, Pod pod) {
        return LabelMatcher.of(set.getSpec().getSelector()).matches(pod.getMetadata().getLabels());
    }

    private static int nodesWanted(DaemonSet set) {
        return set.getStatus() == null
                ? 0
                : Counts.orZero(set.getStatus().getDesiredNumberScheduled());
    }

    private Optional<Duration> reconcile(ObjectKey key) throws InterruptedException {
        Optional<DaemonSet> cached = caches.workloads().find(key);
        if (cached.isEmpty()) {
            caches.forget(key);
            timelines.forget(key);
            return Optional.empty();
        }
        DaemonSet set = cached.get();
        if (set.getMetadata().getDeletionTimestamp() != null) {
            return Optional.empty();
        }
        var actor = new OwnedPods(set, caches.writes().ofDependents(), term);
        actor.resolveDoubt(set.getSpec().getSelector());
        boolean caughtUp = earlier.caughtUp();
        Optional<DaemonSet> settled = caches.findSettled(key);
        return settled.isPresent()
                ? advance(settled.get(), actor, caughtUp)
                : Optional.of(OwnerWrites.CACHE_WAIT);
    }

    /** One step towards what the set asks for; the status tells how far it is, even on failure. */
    private Optional<Duration> advance(DaemonSet set, OwnedPods actor, boolean caughtUp)
            throws InterruptedException {
        List<Pod> owned = claim(set);
        Workload<DaemonSet> workload = workload(set, owned);
        Versions versions = history.record(workload);
        if (!caughtUp && !earlier.shown(set, set.getSpec().getSelector(), owned)) {
            return Optional.of(OwnerWrites.CACHE_WAIT);
        }
        if (mergeDuplicate(workload, versions, owned)) {
            return Optional.of(OwnerWrites.CACHE_WAIT);
        }
        ReconcileTime time = timelines.begin(ObjectKey.of(set));
        Instant now = time.wall();
        List<Pod> timed = ReadyTimes.corrected(owned, set.getSpec().getMinReadySeconds(), time);
        var state = new DaemonSetState(set, hash(versions.present()), nodes.list(), timed);
        var step = new DaemonSetStep(state, actor, brake, backoff, term, now);
        var failures = new Failures();
        failures.addAll(step.act());
        failures.attempt(() -> history.truncate(workload, versions));
        Optional<Duration> nextAvailable = updateStatus(state, versions.collisionCount(), now);
        failures.throwFirst();
        return Stream.of(step.nextReplacement(), nextAvailable)
                .flatMap(Optional::stream)
                .min(Duration::compareTo);
    }

    /**
     * Moves the pods of a second revision of the present template to the present revision, so that
     * they are not replaced, and deletes that second one. Returns false if there is none.
     */
    private boolean mergeDuplicate(Workload<DaemonSet> workload, Versions versions, List<Pod> owned)
            throws InterruptedException {
        List<ControllerRevision> duplicates = history.duplicates(workload, versions);
        if (duplicates.isEmpty()) {
            return false;
        }
        ControllerRevision duplicate = duplicates.getFirst();
        var labels = Map.of(DaemonPods.HASH, hash(versions.present()));
        for (Pod pod : owned) {
            if (DaemonPods.hash(pod).equals(hash(duplicate))) {
                var metadata = Map.of("uid", pod.getMetadata().getUid(), "labels", labels);
                Pod moved =
                        pods.patch(
                                ObjectKey.of(pod), PatchType.MERGE, Map.of("metadata", metadata));
                caches.writes().ofDependents().wrote(ObjectKey.of(workload.owner()), moved);
            }
        }
        history.delete(workload, duplicate);
        return true;
    }

    private List<Pod> claim(DaemonSet set) throws InterruptedException {
        var candidates = ClusterCaches.candidates(caches.pods(), set);
        var plan = ClaimPlan.of(set, pod -> selects(set, pod), candidates);
        return new Claims<>(sets, pods).claim(set, DaemonPods.reference(set), plan);
    }

    private Optional<Duration> updateStatus(DaemonSetState state, int collisionCount, Instant now)
            throws InterruptedException {
        DaemonSet set = state.set();
        var plan = DaemonSetStatusPlan.of(state, collisionCount, now);
        if (plan.differs(set)) {
            DaemonSet changed = new DaemonSetBuilder(set).withStatus(plan.status()).build();
            caches.writes().ofOwner().wrote(ObjectKey.of(set), sets.updateStatus(changed));
        }
        return plan.lookAgain();
    }

    private static String hash(ControllerRevision revision) {
        return revision.getMetadata().getLabels().getOrDefault(DaemonPods.HASH, "");
    }

    private static Workload<DaemonSet> workload(DaemonSet set, List<Pod> owned) {
        Set<String> used = owned.stream().map(DaemonPods::hash).collect(Collectors.toSet());
        return new Workload<>(
                set,
                DaemonPods.reference(set),
                set.getSpec().getSelector(),
                set.getSpec().getTemplate(),
                set.getStatus() == null ? null : set.getStatus().getCollisionCount(),
                revision -> used.contains(hash(revision)),
                set.getSpec().getRevisionHistoryLimit(),
                true);
    }
}
