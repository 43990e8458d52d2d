package io.trireme.controllers.spread;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.trireme.api.pod.PodStates;
import io.trireme.client.ApiClientException;
import io.trireme.client.ObjectKey;
import io.trireme.client.PatchType;
import io.trireme.client.ResourceClient;
import io.trireme.client.informer.Informer;
import io.trireme.client.informer.RequiredInformers;
import io.trireme.client.json.ObjectCodec;
import io.trireme.controllers.cache.ClusterCaches;
import io.trireme.controllers.loop.ControlLoop;
import io.trireme.controllers.loop.LeaderTerm;
import io.trireme.controllers.loop.QueueLoop;
import io.trireme.controllers.workload.MovingPods;
import io.trireme.controllers.workload.Owners;

import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The search for workloads whose replicas depend on one node or zone, and the moves that end that.
 *
 * <p>Where a rollout may surge, the pod's ReplicaSet first starts one more, which must become
 * available elsewhere. The pod is then taken out of its Services, and evicted.
 */
public final class SpreadLoop {
    public static final String NAME = "replica-spread-controller";

    private static final String MOVING = "moving";
    private static final Duration WHILE_MOVING = Duration.ofMillis(500);

    /**
     * The scheduler's prediction can be wrong, so a move that did not help is not repeated soon.
     */
    private static final Duration RETRY = Duration.ofHours(1);

    /** Each question takes the scheduler's thread for all nodes. */
    private static final int QUESTIONS_PER_ROUND = 20;

    /** The time in which proxies and ingress controllers stop using an endpoint. */
    private static final Duration DRAIN = Duration.ofSeconds(2);

    private record Attempt(Domain domain, Instant started) {}

    private final ClusterCaches caches;
    private final Informer<StatefulSet> statefulSets;
    private final MovablePods movable;
    private final SpreadConfig config;
    private final LeaderTerm term;
    private final ResourceClient<Pod> pods;

    // Owned by the one worker.
    private final StableNodes stableNodes;
    private final Map<String, Attempt> attempts = new HashMap<>();

    /** The last pod that was moved, as it was before, until its workload is complete again. */
    private Optional<Pod> awaited = Optional.empty();

    private Instant moveStarted;

    /** When this term first saw each pod draining, by uid. */
    private final Map<String, Instant> drainingSince = new HashMap<>();

    /** The next search begins after this uid. */
    private String position = "";

    private SpreadLoop(
            ClusterCaches caches,
            Informer<StatefulSet> statefulSets,
            MovablePods movable,
            SpreadConfig config,
            LeaderTerm term) {
        this.caches = caches;
        this.statefulSets = statefulSets;
        this.movable = movable;
        this.config = config;
        this.term = term;
        this.pods = term.client().resource(Pod.class);
        this.stableNodes = new StableNodes(config.stable());
        this.moveStarted = term.steady().instant();
    }

    public static ControlLoop of(
            ClusterCaches caches,
            RequiredInformers informers,
            SpreadConfig config,
            MetricRegistry metrics) {
        caches.pods()
                .addIndex(MOVING, pod -> MovingPods.isMoving(pod) ? List.of(MOVING) : List.of());
        var statefulSets = informers.informer(StatefulSet.class);
        var movable = new MovablePods(informers);
        return QueueLoop.overEverything(
                NAME,
                metrics,
                term -> {
                    var loop = new SpreadLoop(caches, statefulSets, movable, config, term);
                    return _ -> Optional.of(loop.round());
                });
    }

    /** Returns the time until the next round. */
    private Duration round() throws InterruptedException {
        Instant now = term.steady().instant();
        Set<String> stable = stableNodes.observe(caches.nodes().list(), now);
        boolean overdue = moveStarted.plus(config.moveMax()).isBefore(now);
        List<Pod> moving = caches.pods().byIndex(MOVING, MOVING);
        drainingSince
                .keySet()
                .retainAll(moving.stream().map(pod -> pod.getMetadata().getUid()).toList());
        for (Pod pod : moving) {
            if (!MovingPods.isDraining(pod)) {
                awaitReplacement(pod, overdue);
            } else if (drainingSince
                    .computeIfAbsent(pod.getMetadata().getUid(), _ -> now)
                    .plus(DRAIN)
                    .isBefore(now)) {
                evict(pod);
            }
        }
        awaited = awaited.filter(pod -> !overdue && !isMoveOver(pod));
        if (!moving.isEmpty() || awaited.isPresent()) {
            return WHILE_MOVING;
        }
        attempts.values().removeIf(attempt -> attempt.started().plus(RETRY).isBefore(now));
        return stable.size() > 1 && config.mayStart().getAsBoolean() && startMove(stable)
                ? WHILE_MOVING
                : config.period();
    }

    private boolean startMove(Set<String> stable) throws InterruptedException {
        var order =
                Comparator.comparing((Workload one) -> one.uid().compareTo(position) <= 0)
                        .thenComparing(Workload::uid);
        List<Node> targets = nodes(stable.stream());
        int questions = 0;
        for (Workload workload : workloads().filter(Workload::movable).sorted(order).toList()) {
            List<Pod> replicas = replicasOf(workload);
            Optional<Domain> domain =
                    findDomainToLeave(workload, replicas)
                            .filter(one -> targets.stream().anyMatch(one::excludes));
            Optional<Pod> pod =
                    domain.flatMap(_ ->
                            replicas.stream()
                                    .filter(movable::mayMove)
                                    .max(
                                            Comparator.comparing(one ->
                                                    one.getMetadata().getCreationTimestamp())));
            if (pod.isEmpty()) {
                continue;
            }
            position = workload.uid();
            Set<String> best = config.placement().bestNodes(replacement(pod.get(), workload));
            if (!best.isEmpty()
                    && stable.containsAll(best)
                    && nodes(best.stream()).stream().allMatch(domain.get()::excludes)) {
                start(workload, pod.get(), domain.get());
                return true;
            }
            if (++questions == QUESTIONS_PER_ROUND) {
                break;
            }
        }
        return false;
    }

    private Optional<Domain> findDomainToLeave(Workload workload, List<Pod> replicas) {
        if (!workload.isComplete(replicas)) {
            return Optional.empty();
        }
        Optional<Domain> domain = findDomain(replicas);
        attempts.computeIfPresent(
                workload.uid(),
                (_, earlier) ->
                        nodes(replicas.stream().map(PodStates::node)).stream()
                                        .anyMatch(earlier.domain()::excludes)
                                ? null
                                : earlier);
        return domain.filter(_ -> !attempts.containsKey(workload.uid()));
    }

    private void start(Workload workload, Pod pod, Domain domain) throws InterruptedException {
        moveStarted = term.steady().instant();
        attempts.put(workload.uid(), new Attempt(domain, moveStarted));
        mark(pod, workload.surges() ? MovingPods.SURGING : MovingPods.DRAINING);
        awaited = Optional.of(pod);
        term.events()
                .normal(
                        workload.subject(),
                        "Spreading",
                        "Moving pod %s, because all %d replicas depend on %s, and the scheduler now places one elsewhere"
                                .formatted(
                                        pod.getMetadata().getName(), workload.replicas(), domain));
    }

    /** Drains a pod once its replacement helps, and gives up if none will. */
    private void awaitReplacement(Pod pod, boolean overdue) throws InterruptedException {
        Optional<Workload> owner = findWorkload(pod);
        if (owner.isEmpty() || overdue) {
            giveUp(pod, "no replacement became available in time");
            return;
        }
        Workload workload = owner.get();
        List<Pod> others =
                replicasOf(workload).stream()
                        .filter(one -> Workload.counts(one) && !MovingPods.isMoving(one))
                        .toList();
        if (workload.available() <= workload.replicas() || others.size() < workload.replicas()) {
            return;
        }
        // A move away from a node has helped even if one zone remains.
        Optional<Domain> before =
                Optional.ofNullable(attempts.get(workload.uid()))
                        .map(Attempt::domain)
                        .or(() -> findDomain(others));
        if (before.filter(
                        domain ->
                                nodes(others.stream().map(PodStates::node)).stream()
                                        .noneMatch(domain::excludes))
                .isPresent()) {
            giveUp(pod, "its replacement was placed beside the others");
        } else {
            mark(pod, MovingPods.DRAINING);
        }
    }

    /** Whether the caches show the move's first write, and a complete workload after it. */
    private boolean isMoveOver(Pod before) {
        return findWorkload(before).stream()
                .allMatch(workload -> {
                    List<Pod> replicas = replicasOf(workload);
                    return workload.isComplete(replicas) && !replicas.contains(before);
                });
    }

    private void mark(Pod pod, String annotation) throws InterruptedException {
        annotate(pod, annotations -> annotations.put(annotation, pod.getMetadata().getUid()));
    }

    private void giveUp(Pod pod, String cause) throws InterruptedException {
        annotate(
                pod,
                annotations ->
                        annotations.putNull(MovingPods.SURGING).putNull(MovingPods.DRAINING));
        term.events()
                .warning(
                        findWorkload(pod).map(Workload::subject).orElse(pod),
                        "SpreadingFailed",
                        "Pod %s stays, because %s".formatted(pod.getMetadata().getName(), cause));
    }

    private void annotate(Pod pod, Consumer<ObjectNode> change) throws InterruptedException {
        ObjectNode patch = JsonNodeFactory.instance.objectNode();
        change.accept(
                patch.putObject("metadata")
                        .put("uid", pod.getMetadata().getUid())
                        .putObject("annotations"));
        var _ = pods.patch(ObjectKey.of(pod), PatchType.MERGE, patch);
    }

    /**
     * The API server checks the disruption budgets. A replica that has failed meanwhile ends the
     * move too.
     */
    private void evict(Pod pod) throws InterruptedException {
        if (findWorkload(pod)
                .filter(one ->
                        one.available() < one.replicas() + (MovingPods.isSurging(pod) ? 1 : 0))
                .isPresent()) {
            giveUp(pod, "another replica is not available");
            return;
        }
        ObjectKey key = ObjectKey.of(pod);
        var eviction =
                Map.of(
                        "apiVersion",
                        "policy/v1",
                        "kind",
                        "Eviction",
                        "metadata",
                        Map.of("namespace", key.namespace(), "name", key.name()),
                        "deleteOptions",
                        Map.of("preconditions", Map.of("uid", pod.getMetadata().getUid())));
        try {
            pods.createSubresource(key, "eviction", eviction);
        } catch (ApiClientException e) {
            // The cache may still show a pod that an earlier round has evicted.
            if (!e.isNotFound() && !e.isConflict()) {
                giveUp(pod, "its eviction was rejected: " + e.getMessage());
            }
        }
    }

    private Optional<Workload> findWorkload(Pod pod) {
        return Owners.controllerOf(pod)
                .flatMap(owner -> {
                    var key = new ObjectKey(pod.getMetadata().getNamespace(), owner.getName());
                    return (owner.getKind().equals("StatefulSet")
                                    ? statefulSets.find(key).map(Workload::of)
                                    : caches.replicaSets().find(key).map(this::workload))
                            .filter(one -> one.uid().equals(owner.getUid()));
                });
    }

    private static Pod replacement(Pod pod, Workload workload) {
        Pod copy = ObjectCodec.copy(pod);
        copy.getSpec().setNodeName(null);
        if (workload.surges()) {
            // No real pod has a space in its name.
            copy.getMetadata().setName(pod.getMetadata().getName() + " replacement");
            copy.getMetadata().setUid(pod.getMetadata().getUid() + " replacement");
        }
        return copy;
    }

    private Stream<Workload> workloads() {
        return Stream.concat(
                        caches.replicaSets().list().stream().map(this::workload),
                        statefulSets.list().stream().map(Workload::of))
                .filter(one -> one.replicas() > 1);
    }

    private Workload workload(ReplicaSet set) {
        return Workload.of(
                set,
                Owners.controllerOf(set)
                        .flatMap(owner ->
                                caches.deployments()
                                        .find(
                                                new ObjectKey(
                                                        set.getMetadata().getNamespace(),
                                                        owner.getName())))
                        .filter(deployment -> Owners.isControlledBy(set, deployment)));
    }

    private List<Pod> replicasOf(Workload workload) {
        return caches.pods().byIndex(ClusterCaches.CONTROLLER, workload.uid()).stream()
                .filter(PodStates::active)
                .toList();
    }

    private Optional<Domain> findDomain(List<Pod> replicas) {
        return Domain.findCommon(nodes(replicas.stream().map(PodStates::node)));
    }

    private List<Node> nodes(Stream<String> names) {
        return names.distinct()
                .flatMap(name -> caches.nodes().find(ObjectKey.clusterScoped(name)).stream())
                .toList();
    }
}
