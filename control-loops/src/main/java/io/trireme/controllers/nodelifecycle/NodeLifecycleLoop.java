package io.trireme.controllers.nodelifecycle;

import static com.google.common.collect.Comparators.max;
import static com.google.common.collect.Comparators.min;

import static java.util.Objects.requireNonNullElse;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeCondition;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Taint;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.api.model.coordination.v1.LeaseSpec;
import io.trireme.api.names.NodeAgentNames;
import io.trireme.api.pod.PodStates;
import io.trireme.api.pod.Timestamps;
import io.trireme.api.pod.Tolerations;
import io.trireme.client.ApiClientException;
import io.trireme.client.ApiUnreachableException;
import io.trireme.client.ObjectKey;
import io.trireme.client.PatchType;
import io.trireme.client.ResourceClient;
import io.trireme.client.lease.FenceDeclaration;
import io.trireme.client.lease.RestartNotice;
import io.trireme.client.queue.WorkQueue;
import io.trireme.controllers.cache.ClusterCaches;
import io.trireme.controllers.loop.ControlLoop;
import io.trireme.controllers.loop.Handlers;
import io.trireme.controllers.loop.LeaderTerm;
import io.trireme.controllers.loop.QueueLoop;
import io.trireme.controllers.suspicion.SuspectedNodes;
import io.trireme.controllers.workload.NodeStates;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/** Watches over nodes: one key a node, looked at on each sign of life and when the next is due. */
public final class NodeLifecycleLoop {
    public static final String NAME = "node-lifecycle-controller";

    private static final String COMPONENT = "node-controller";
    private static final String LEASES = "kube-node-lease";

    /** How long a node waits for the zone's pace to be asked again. */
    private static final Duration PACE_CHECK = Duration.ofSeconds(1);

    /**
     * The grace period of a fenced node, which has normally passed long before: drivers such as
     * Longhorn's wait for NotReady. Zero would undo each status update of a returning node.
     */
    private static final Duration FENCED_GRACE = Duration.ofSeconds(5);

    /** An earlier leader has announced a node that is older. */
    private static final Duration NEW_NODE_AGE_MAX = Duration.ofMinutes(1);

    private final ClusterCaches caches;
    private final NodeLifecycleConfig config;
    private final Optional<ReportedSilence> reported;
    private final LeaderTerm term;
    private final ResourceClient<Node> nodes;
    private final ResourceClient<Pod> pods;

    /**
     * What a node last said, and when this leader first saw that. Times are this leader's steady
     * clock's, so a node's clock does not matter, and a new leader gives each node its whole grace
     * period.
     */
    private record Sign(Node node, String heartbeat, Instant seen, boolean fast) {}

    private final Optional<HeartbeatFlow> flow;

    private final Map<String, Sign> signs = new ConcurrentHashMap<>();
    private final Map<String, RestartGrace> restarts = new ConcurrentHashMap<>();

    /**
     * By zone: until when no node of it gets the evicting taint. Guarded by itself. Nodes that wait
     * ask every second, and to answer takes a look at all nodes, so one asks for all of its zone.
     */
    private final Map<String, Instant> restingUntil = new HashMap<>();

    private NodeLifecycleLoop(
            ClusterCaches caches,
            NodeLifecycleConfig config,
            Optional<ReportedSilence> reported,
            LeaderTerm term) {
        this.caches = caches;
        this.config = config;
        this.reported = reported;
        this.term = term;
        this.flow = config.fastGracePeriod().map(HeartbeatFlow::new);
        this.nodes = term.client().resource(Node.class);
        this.pods = term.client().resource(Pod.class);
    }

    /** The controller, watching from now on. */
    public static ControlLoop of(
            ClusterCaches caches, NodeLifecycleConfig config, int workers, MetricRegistry metrics) {
        return of(caches, config, workers, metrics, SuspectedNodes.MONOTONIC);
    }

    /** The same, with the clock that times heartbeats on standby too. */
    public static ControlLoop of(
            ClusterCaches caches,
            NodeLifecycleConfig config,
            int workers,
            MetricRegistry metrics,
            InstantSource monotonic) {
        WorkQueue<String> queue = QueueLoop.queue(NAME, metrics);
        caches.nodes().addHandler(Handlers.each(node -> queue.add(node.getMetadata().getName())));
        caches.nodeLeases()
                .addHandler(Handlers.each(lease -> queue.add(lease.getMetadata().getName())));
        Optional<ReportedSilence> reported =
                config.fastGracePeriod()
                        .map(grace -> new ReportedSilence(caches, grace, monotonic, queue::add));
        return new QueueLoop<>(
                NAME,
                COMPONENT,
                workers,
                queue,
                term -> {
                    // Every node needs its first look in this term, or its silence goes unnoticed.
                    caches.nodes().list().forEach(node -> queue.add(node.getMetadata().getName()));
                    return new NodeLifecycleLoop(caches, config, reported, term)::reconcile;
                });
    }

    private Optional<Duration> reconcile(String name) throws InterruptedException {
        Optional<Node> cached = caches.nodes().find(ObjectKey.clusterScoped(name));
        if (cached.isEmpty()) {
            restarts.remove(name);
            Sign last = signs.remove(name);
            if (last != null) {
                tell(last.node(), "RemovingNode", "Removing Node %s from Controller");
            }
            return Optional.empty();
        }
        Node node = cached.get();
        Instant now = term.steady().instant();
        Instant silentAt = silentAt(node, now);
        Optional<RuntimeException> failure = Optional.empty();
        if (!silentAt.isAfter(now)) {
            node = silence(node, term.clock().instant());
            failure = markPodsNotReady(node, term.clock().instant());
        }
        boolean paced = taint(node, now);
        if (failure.isPresent()) {
            throw failure.get();
        }
        if (!paced) {
            return Optional.of(PACE_CHECK);
        }
        return silentAt.isAfter(now)
                ? Optional.of(Duration.between(now, silentAt))
                : Optional.empty();
    }

    private Instant silentAt(Node node, Instant now) {
        String name = node.getMetadata().getName();
        Optional<Lease> lease = caches.nodeLeases().find(new ObjectKey(LEASES, name));
        Sign sign = sign(node, lease.map(Lease::getSpec), now);
        if (lease.map(FenceDeclaration::of).filter(FenceDeclaration::isNodeFenced).isPresent()) {
            return sign.seen().plus(FENCED_GRACE);
        }
        Duration grace =
                NodeStates.condition(node, NodeConditions.READY).isPresent()
                        ? config.gracePeriod()
                        : config.startupGracePeriod();
        Instant standard = sign.seen().plus(grace);
        if (flow.isEmpty()) {
            return standard;
        }
        boolean notice = lease.filter(RestartNotice::isIn).isPresent();
        RestartGrace restart = observeRestart(node, notice, now);
        Optional<Instant> extended = restart.findPeriod(sign.seen()).map(sign.seen()::plus);
        if (extended.isEmpty()) {
            return sign.fast() ? min(standard, fastSilentAt(name, sign, now)) : standard;
        }
        // The kernel responds to probes without an agent, so a reported node is not just
        // restarting.
        Instant latest = max(standard, extended.get());
        return restart.reportedSince()
                .map(since -> flow.get().silentAt(max(since, sign.seen()), now))
                .map(lost -> min(latest, sign.fast() || notice ? lost : max(lost, standard)))
                .orElse(latest);
    }

    private RestartGrace observeRestart(Node node, boolean notice, Instant now) {
        String name = node.getMetadata().getName();
        var cause = notice ? RestartGrace.Cause.NOTICE : RestartGrace.Cause.NONE;
        if (requireNonNullElse(node.getMetadata().getAnnotations(), Map.of())
                .containsKey(NodeAgentNames.MAINTENANCE_ANNOTATION)) {
            cause = RestartGrace.Cause.MAINTENANCE;
        }
        boolean unreachable = reported.orElseThrow().findTimeLeft(name).isPresent();
        RestartGrace next =
                restarts.getOrDefault(name, RestartGrace.NONE).observe(cause, unreachable, now);
        restarts.put(name, next);
        return next;
    }

    /** A reported node may have used up time on standby, but this leader waits at least half. */
    private Instant fastSilentAt(String name, Sign sign, Instant now) {
        Instant usual = flow.orElseThrow().silentAt(sign.seen(), now);
        Instant earliest = usual.minus(config.fastGracePeriod().orElseThrow().dividedBy(2));
        return reported.flatMap(silence -> silence.findTimeLeft(name))
                .map(left -> max(now.plus(left), earliest))
                .filter(usual::isAfter)
                .orElse(usual);
    }

    private Sign sign(Node node, Optional<LeaseSpec> spec, Instant now) {
        String name = node.getMetadata().getName();
        String lease = spec.map(one -> String.valueOf(one.getRenewTime())).orElse("");
        // What this controller writes itself must not count as a sign of the node's life.
        String status =
                NodeStates.condition(node, NodeConditions.READY)
                        .map(NodeCondition::getLastHeartbeatTime)
                        .orElse("");
        String heartbeat = node.getMetadata().getUid() + " " + lease + " " + status;
        Sign before = signs.get(name);
        if (before == null) {
            announceIfNew(node);
        } else if (before.heartbeat().equals(heartbeat)) {
            return before;
        } else {
            flow.ifPresent(all -> all.heard(now));
        }
        var sign = new Sign(node, heartbeat, now, spec.filter(this::isShort).isPresent());
        signs.put(name, sign);
        return sign;
    }

    /** A stock kubelet and a hollow node keep their long Lease and grace period. */
    private boolean isShort(LeaseSpec lease) {
        Integer seconds = lease.getLeaseDurationSeconds();
        return seconds != null
                && config.fastGracePeriod().filter(fast -> seconds <= fast.toSeconds()).isPresent();
    }

    /** An Event for every node would be thousands of writes, just when a new leader is busiest. */
    private void announceIfNew(Node node) {
        Instant oldest = term.clock().instant().minus(NEW_NODE_AGE_MAX);
        if (Timestamps.parse(node.getMetadata().getCreationTimestamp())
                .filter(oldest::isAfter)
                .isEmpty()) {
            tell(node, "RegisteredNode", "Registered Node %s in Controller");
        }
    }

    private void tell(Node node, String reason, String what) {
        String name = node.getMetadata().getName();
        term.events().normal(node, reason, "Node " + name + " event: " + what.formatted(name));
    }

    private Node silence(Node node, Instant now) throws InterruptedException {
        Optional<Node> silenced = NodeConditions.silenced(node, now);
        if (silenced.isEmpty()) {
            return node;
        }
        Node written = nodes.updateStatus(silenced.get());
        if (NodeConditions.status(node, NodeConditions.READY).equals("True")) {
            String name = node.getMetadata().getName();
            term.events()
                    .normal(
                            node,
                            "NodeNotReady",
                            "Node %s status is now: NodeNotReady".formatted(name));
        }
        return written;
    }

    /**
     * Pods nobody reports on any more must not get traffic.
     *
     * @return the first failure; one pod that cannot be marked keeps neither the others nor the
     *     taint waiting
     */
    private Optional<RuntimeException> markPodsNotReady(Node node, Instant now)
            throws InterruptedException {
        Optional<RuntimeException> failure = Optional.empty();
        for (Pod pod : caches.pods().byIndex(ClusterCaches.NODE, node.getMetadata().getName())) {
            if (!PodStates.ready(pod)) {
                continue;
            }
            try {
                Pod _ = pods.updateStatus(notReady(pod, now));
            } catch (ApiClientException e) {
                if (!e.isNotFound()) {
                    failure = failure.or(() -> Optional.of(e));
                }
                continue;
            } catch (ApiUnreachableException e) {
                // Each further call would wait for its time limit too.
                return failure.or(() -> Optional.of(e));
            }
            term.events().warning(pod, "NodeNotReady", "Node is not ready");
        }
        return failure;
    }

    private static Pod notReady(Pod pod, Instant now) {
        return new PodBuilder(pod)
                .editStatus()
                .editMatchingCondition(
                        condition -> NodeConditions.READY.equals(condition.getType()))
                .withStatus("False")
                .withLastTransitionTime(Timestamps.format(now))
                .endCondition()
                .endStatus()
                .build();
    }

    /**
     * Writes the taints and labels a node should have; false when the taint that evicts has to wait
     * for its turn.
     */
    private boolean taint(Node node, Instant now) throws InterruptedException {
        String evict = NodeTaints.evicting(node);
        boolean inTurn = true;
        if (NodeTaints.beginsToEvict(node)) {
            inTurn = takeTurn(node, now);
        } else if (!evict.isEmpty()
                && ZoneState.allDown(caches.nodes().list(), NodeStates::ready)) {
            // Everything is down: take the taint back, as long as no pod had to go for it.
            inTurn = false;
        }
        write(node, NodeTaints.wanted(node, inTurn ? evict : "", term.clock().instant()));
        return inTurn;
    }

    /** Writes taints, labels and the requested Lease duration, if there is anything new. */
    private void write(Node node, List<Taint> taints) throws InterruptedException {
        SortedMap<String, String> labels = NodeLabels.missing(node);
        Map<String, String> annotations = changedSettings(node);
        if (annotations.isEmpty() && labels.isEmpty() && taints.equals(Tolerations.taints(node))) {
            return;
        }
        var metadata = new TreeMap<String, Object>();
        metadata.put("resourceVersion", node.getMetadata().getResourceVersion());
        metadata.put("labels", labels);
        if (!annotations.isEmpty()) {
            metadata.put("annotations", annotations);
        }
        Map<String, Object> patch = Map.of("metadata", metadata, "spec", Map.of("taints", taints));
        Node _ =
                nodes.patch(
                        ObjectKey.clusterScoped(node.getMetadata().getName()),
                        PatchType.MERGE,
                        patch);
    }

    /** Whether this node may get the evicting taint now, which uses its zone's turn up. */
    private boolean takeTurn(Node node, Instant now) {
        String zone = ZoneState.zoneOf(node);
        synchronized (restingUntil) {
            if (restingUntil.getOrDefault(zone, now).isAfter(now)) {
                return false;
            }
            double pace =
                    ZoneState.pace(
                            caches.nodes().list(),
                            one -> NodeStates.ready(one) && !isOverdue(one, now),
                            zone,
                            config.evictionsPerSecond());
            Duration rest =
                    pace == 0 ? PACE_CHECK : Duration.ofNanos((long) (1_000_000_000 / pace));
            restingUntil.put(zone, now.plus(rest));
            return pace > 0;
        }
    }

    private boolean isOverdue(Node node, Instant now) {
        Sign last = signs.get(node.getMetadata().getName());
        if (last == null) {
            return false;
        }
        Duration grace =
                config.fastGracePeriod().filter(_ -> last.fast()).orElse(config.gracePeriod());
        return !last.seen().plus(NodeLifecycleConfig.overdue(grace)).isAfter(now);
    }

    /** The annotations that pass settings to the agent, as a merge patch: null removes one. */
    private Map<String, String> changedSettings(Node node) {
        var wanted = new TreeMap<String, String>();
        wanted.put(
                NodeAgentNames.LEASE_DURATION_ANNOTATION,
                config.fastGracePeriod()
                        .map(fast -> String.valueOf(fast.toSeconds()))
                        .orElse(null));
        wanted.put(
                NodeAgentNames.FENCE_ANNOTATION,
                config.nodeFence() ? NodeAgentNames.FENCE_WATCHDOG : null);
        Map<String, String> present =
                requireNonNullElse(node.getMetadata().getAnnotations(), Map.of());
        wanted.entrySet()
                .removeIf(one -> Objects.equals(one.getValue(), present.get(one.getKey())));
        return wanted;
    }
}
