package io.trireme.controllers.nodeipam;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.Node;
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
    private final ClusterCidrs cidrs;
    private final LeaderTerm term;
    private final ResourceClient<Node> nodes;
    private final SharedStock<Node> stock;

    private NodeIpamLoop(ClusterCaches caches, ClusterCidrs cidrs, LeaderTerm term) {
        this.caches = caches;
        this.cidrs = cidrs;
        this.term = term;
        this.nodes = term.client().resource(Node.class);
        this.stock = new SharedStock<>(nodes, caches.nodes());
    }

    /** The controller, watching from now on. */
    public static ControlLoop of(ClusterCaches caches, ClusterCidrs cidrs, MetricRegistry metrics) {
        WorkQueue<String> queue = QueueLoop.queue(NAME, metrics);
        caches.nodes()
                .addHandler(
                        Handlers.of(
                                node -> queue.add(node.getMetadata().getName()),
                                (_, _) -> {},
                                _ -> wakeWaiting(caches, queue)));
        return QueueLoop.of(
                NAME,
                COMPONENT,
                1,
                queue,
                term -> new NodeIpamLoop(caches, cidrs, term)::reconcile);
    }

    private static Stream<ObjectKey> waiting(List<Node> nodes) {
        return nodes.stream().filter(node -> PodCidrPlan.of(node).isEmpty()).map(ObjectKey::of);
    }

    private static void wakeWaiting(ClusterCaches caches, WorkQueue<String> queue) {
        waiting(caches.nodes().list()).forEach(node -> queue.add(node.name()));
    }

    private Optional<Duration> reconcile(String name) throws InterruptedException {
        ObjectKey key = ObjectKey.clusterScoped(name);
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
        List<ObjectKey> batch =
                Stream.concat(Stream.of(key), waiting(all)).distinct().limit(BATCH_MAX).toList();
        List<List<String>> ranges = PodCidrPlan.plan(cidrs, all, batch.size());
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

    private Node assign(ObjectKey node, List<String> ranges) throws InterruptedException {
        Map<String, Object> spec = Map.of("podCIDR", ranges.getFirst(), "podCIDRs", ranges);
        return stock.write(() -> nodes.patch(node, PatchType.MERGE, Map.of("spec", spec)));
    }

    private boolean isWaiting(ObjectKey key) {
        return caches.nodes().find(key).filter(node -> PodCidrPlan.of(node).isEmpty()).isPresent();
    }

    private void tell(ObjectKey key, String status) {
        caches.nodes()
                .find(key)
                .ifPresent(
                        node ->
                                term.events()
                                        .normal(
                                                node,
                                                status,
                                                "Node %s status is now: %s"
                                                        .formatted(key.name(), status)));
    }
}
