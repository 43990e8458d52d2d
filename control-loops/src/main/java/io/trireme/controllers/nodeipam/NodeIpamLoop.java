package io.trireme.controllers.nodeipam;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.Node;
import io.trireme.api.names.PodNetworkMode;
import io.trireme.client.ObjectKey;
import io.trireme.client.PatchType;
import io.trireme.client.ResourceClient;
import io.trireme.client.queue.WorkQueue;
import io.trireme.controllers.cache.ClusterCaches;
import io.trireme.controllers.loop.ControlLoop;
import io.trireme.controllers.loop.Handlers;
import io.trireme.controllers.loop.LeaderTerm;
import io.trireme.controllers.loop.OwnerWrites;
import io.trireme.controllers.loop.QueueLoop;
import io.trireme.controllers.loop.SharedStock;
import io.trireme.controllers.workload.SlowStart;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Gives nodes their ranges of pod addresses. One worker, and {@link SharedStock}, see to it that no
 * two get the same.
 */
public final class NodeIpamLoop {
    public static final String NAME = "node-ipam-controller";

    private static final Logger log = LoggerFactory.getLogger(NodeIpamLoop.class);
    private static final String COMPONENT = "cidrAllocator";

    /** How long a node that got nothing waits, unless another one goes. */
    private static final Duration EXHAUSTED_WAIT = Duration.ofMinutes(5);

    /** Each plan reads all nodes and waits for the cache, so waiting nodes share one. */
    private static final int BATCH_MAX = 128;

    private static final SlowStart WRITES = new SlowStart(16);

    private final ClusterCaches caches;
    private final PodNetworkPlan network;
    private final LeaderTerm term;
    private final ResourceClient<Node> nodes;
    private final SharedStock<Node> stock;

    private NodeIpamLoop(ClusterCaches caches, PodNetworkPlan network, LeaderTerm term) {
        this.caches = caches;
        this.network = network;
        this.term = term;
        this.nodes = term.client().resource(Node.class);
        this.stock = new SharedStock<>(nodes, caches.nodes());
    }

    /** The controller, watching from now on. */
    public static ControlLoop of(
            ClusterCaches caches, ClusterCidrs cidrs, PodNetworkMode mode, MetricRegistry metrics) {
        var network = new PodNetworkPlan(mode, cidrs);
        WorkQueue<String> queue = QueueLoop.queue(NAME, metrics);
        caches.nodes()
                .addHandler(
                        Handlers.of(
                                node -> queue.add(node.getMetadata().getName()),
                                (before, after) -> {
                                    if (network.findPatch(after).isPresent()
                                            || (network.awaitsRange(after)
                                                    && !network.awaitsRange(before))) {
                                        queue.add(after.getMetadata().getName());
                                    }
                                },
                                _ ->
                                        waiting(network, caches.nodes().list())
                                                .forEach(node -> queue.add(node.name()))));
        return QueueLoop.of(
                NAME,
                COMPONENT,
                1,
                queue,
                term -> new NodeIpamLoop(caches, network, term)::reconcile);
    }

    private static Stream<ObjectKey> waiting(PodNetworkPlan network, List<Node> nodes) {
        return nodes.stream().filter(network::awaitsRange).map(ObjectKey::of);
    }

    private Optional<Duration> reconcile(String name) throws InterruptedException {
        ObjectKey key = ObjectKey.clusterScoped(name);
        publishMode(key);
        if (!isWaiting(key)) {
            return Optional.empty();
        }
        if (!stock.isKnown()) {
            return Optional.of(OwnerWrites.CACHE_WAIT);
        }
        // The cache may have gone on since the first look.
        if (!isWaiting(key)) {
            return Optional.empty();
        }
        List<Node> all = caches.nodes().list();
        if (network.conflictsWithAny(all)) {
            caches.nodes()
                    .find(key)
                    .ifPresent(node ->
                            term.events()
                                    .warning(
                                            node,
                                            "PodNetworkConflict",
                                            "Other nodes use WireGuard, so this node gets no pod range until every server has pod-network: wireguard"));
            return Optional.of(EXHAUSTED_WAIT);
        }
        List<ObjectKey> batch =
                Stream.concat(Stream.of(key), waiting(network, all))
                        .distinct()
                        .limit(BATCH_MAX)
                        .toList();
        List<List<String>> ranges = PodCidrPlan.plan(network.cidrs(), all, batch.size());
        if (ranges.isEmpty()) {
            tell(key, "CIDRNotAvailable");
            return Optional.of(EXHAUSTED_WAIT);
        }
        assign(key, ranges.getFirst());
        List<Callable<Node>> others =
                IntStream.range(1, ranges.size())
                        .<Callable<Node>>mapToObj(i -> () -> assign(batch.get(i), ranges.get(i)))
                        .toList();
        // Each of them is in the queue, which retries and reports it.
        WRITES.runAll(others)
                .failures()
                .forEach(e -> log.atDebug().setCause(e).log("cannot assign a pod CIDR in a batch"));
        return Optional.empty();
    }

    private void publishMode(ObjectKey key) throws InterruptedException {
        var patch = caches.nodes().find(key).flatMap(network::findPatch);
        if (patch.isPresent()) {
            Node node = nodes.patch(key, PatchType.MERGE, patch.get());
            if (network.lacksKey(node)) {
                term.events()
                        .normal(
                                node,
                                "WaitingForWireGuard",
                                "The node joins the pod network once its agent has published a WireGuard key");
            }
        }
    }

    private Node assign(ObjectKey node, List<String> ranges) throws InterruptedException {
        Map<String, Object> spec = Map.of("podCIDR", ranges.getFirst(), "podCIDRs", ranges);
        var patch =
                Map.of("metadata", Map.of("annotations", network.rangeAnnotations()), "spec", spec);
        return stock.write(() -> nodes.patch(node, PatchType.MERGE, patch));
    }

    private boolean isWaiting(ObjectKey key) {
        return caches.nodes().find(key).filter(network::awaitsRange).isPresent();
    }

    private void tell(ObjectKey key, String status) {
        caches.nodes()
                .find(key)
                .ifPresent(node ->
                        term.events()
                                .normal(
                                        node,
                                        status,
                                        "Node %s status is now: %s".formatted(key.name(), status)));
    }
}
