package io.trireme.controllers.fence;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Taint;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.trireme.api.pod.FencedPods;
import io.trireme.api.pod.PodStates;
import io.trireme.api.pod.Tolerations;
import io.trireme.client.ApiClientException;
import io.trireme.client.ApiUnreachableException;
import io.trireme.client.DeleteOptions;
import io.trireme.client.ObjectKey;
import io.trireme.client.PatchType;
import io.trireme.client.ResourceClient;
import io.trireme.client.informer.RequiredInformers;
import io.trireme.client.json.ObjectCodec;
import io.trireme.client.lease.FenceDeclaration;
import io.trireme.client.queue.WorkQueue;
import io.trireme.controllers.cache.ClusterCaches;
import io.trireme.controllers.fence.FailoverObstacles.Obstacle;
import io.trireme.controllers.loop.ControlLoop;
import io.trireme.controllers.loop.Handlers;
import io.trireme.controllers.loop.LeaderTerm;
import io.trireme.controllers.loop.QueueLoop;
import io.trireme.controllers.volume.FencedVolumes;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** Moves the fenced pods of a node that has stopped renewing its Lease. A key is a node's name. */
public final class FencedFailoverLoop {
    public static final String NAME = "fenced-failover-controller";

    private static final Logger log = LoggerFactory.getLogger(FencedFailoverLoop.class);
    private static final String LEASES = "kube-node-lease";

    /** Index of the pods that ask for the fence, by node. */
    private static final String FENCED = "fenced";

    /** The scheduler must have seen the taint before it sees a replacement. */
    private static final Duration TAINT_LEAD = Duration.ofSeconds(3);

    private static final Obstacle NODE_DELETED =
            new Obstacle(
                    "its Node was deleted, and the machine could still write its volumes. Once the machine is off, delete the pod with --force, and then its VolumeAttachments",
                    /* usualAtStart= */ false);

    private final ClusterCaches caches;
    private final FencedVolumes volumes;
    private final LeaderTerm term;
    private final FailoverObstacles.Cluster cluster;
    private final ObstacleEvents obstacleEvents;
    private final ResourceClient<Node> nodes;

    /** By node. A new leader starts counting again. */
    private final Map<String, SilenceState> silences = new ConcurrentHashMap<>();

    private FencedFailoverLoop(ClusterCaches caches, FencedVolumes volumes, LeaderTerm term) {
        this.caches = caches;
        this.volumes = volumes;
        this.term = term;
        this.cluster =
                new FailoverObstacles.Cluster(
                        volumes::of,
                        volumes::findDriver,
                        caches.nodes()::list,
                        node -> caches.pods().byIndex(ClusterCaches.NODE, node));
        this.obstacleEvents = new ObstacleEvents(term.events());
        this.nodes = term.client().resource(Node.class);
    }

    public static ControlLoop of(
            ClusterCaches caches,
            RequiredInformers informers,
            int workers,
            MetricRegistry metrics) {
        WorkQueue<String> queue = QueueLoop.queue(NAME, metrics);
        var volumes = FencedVolumes.from(informers);
        Consumer<Node> byNode =
                node -> {
                    if (FenceTaints.areOn(node)) {
                        queue.add(node.getMetadata().getName());
                    }
                };
        Consumer<Pod> byPod = pod -> fencedOn(pod).forEach(queue::add);
        Consumer<Lease> byLease =
                lease -> {
                    if (!FenceDeclaration.of(lease).isEmpty()) {
                        queue.add(lease.getMetadata().getName());
                    }
                };
        caches.pods().addIndex(FENCED, FencedFailoverLoop::fencedOn);
        caches.nodes()
                .addHandler(
                        Handlers.of(
                                byNode,
                                (_, node) -> byNode.accept(node),
                                deleted -> queue.add(deleted.getMetadata().getName())));
        caches.pods().addHandler(Handlers.bothStates(byPod));
        caches.nodeLeases().addHandler(Handlers.bothStates(byLease));
        return QueueLoop.of(
                NAME,
                workers,
                queue,
                term -> {
                    // A silent node causes no event in this term.
                    caches.nodes().list().forEach(byNode);
                    caches.pods().list().forEach(byPod);
                    caches.nodeLeases().list().forEach(byLease);
                    return new FencedFailoverLoop(caches, volumes, term)::reconcile;
                });
    }

    private static List<String> fencedOn(Pod pod) {
        return FencedPods.isRequested(pod)
                        && !PodStates.node(pod).isEmpty()
                        && !PodStates.finished(pod)
                ? List.of(PodStates.node(pod))
                : List.of();
    }

    private Optional<Duration> reconcile(String name) throws InterruptedException {
        Optional<Lease> lease = caches.nodeLeases().find(new ObjectKey(LEASES, name));
        Instant now = term.steady().instant();
        FenceDeclaration declaration =
                lease.map(FenceDeclaration::of).orElse(FenceDeclaration.NONE);
        String version = lease.map(one -> one.getMetadata().getResourceVersion()).orElse("");
        SilenceState silence =
                silences.getOrDefault(name, SilenceState.begin(version, now)).observe(version, now);
        List<Pod> unfinished = caches.pods().byIndex(FENCED, name);
        List<Pod> fenced =
                unfinished.stream()
                        .filter(pod ->
                                declaration.restored() || !declaration.revoked().contains(uid(pod)))
                        .toList();
        if (fenced.isEmpty()) {
            silences.remove(name);
        } else {
            silences.put(name, silence);
        }
        Optional<Node> node = caches.nodes().find(ObjectKey.clusterScoped(name));
        obstacleEvents.report(name, fenced, pod -> findObstacle(pod, node, declaration), now);
        var obstacles = new FailoverObstacles(declaration, cluster, volumesInUse(node));
        List<Pod> movable = fenced.stream().filter(pod -> obstacles.find(pod).isEmpty()).toList();
        Duration left = silence.untilStopped(declaration);
        boolean leaving = !movable.isEmpty() && left.compareTo(TAINT_LEAD) <= 0;
        try {
            if (node.isPresent()) {
                // A driver looks for the out-of-service taint when it detaches, so set it first.
                taint(node.get(), FenceTaints.wanted(node.get(), declaration, leaving));
            }
            if (leaving && !left.isPositive()) {
                revoke(lease.orElseThrow(), declaration, movable);
            }
        } catch (ApiUnreachableException | ApiClientException e) {
            // The node may be silent because the control plane is down.
            if (!(e instanceof ApiClientException rejected && rejected.code() < 500)) {
                silences.remove(name);
            }
            throw e;
        }
        // In the lost history, the node may have staged a revoked pod's volumes for another pod.
        boolean unconfirmed = declaration.restored() && !declaration.revoked().isEmpty();
        if (!declaration.isEmpty() && !unconfirmed) {
            new RevokedPods(caches, volumes, term).remove(lease.orElseThrow());
            if (node.isEmpty() && unfinished.isEmpty()) {
                deleteIfOrphaned(lease.orElseThrow());
            }
        }
        if (fenced.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(
                left.isPositive()
                        ? Collections.min(List.of(left, SilenceState.CHECK_PERIOD))
                        : SilenceState.CHECK_PERIOD);
    }

    private Optional<Obstacle> findObstacle(
            Pod pod, Optional<Node> node, FenceDeclaration declaration) {
        return new FailoverObstacles(declaration, cluster, Optional.empty())
                .find(pod)
                .map(found ->
                        node.isEmpty()
                                        && (declaration.restored()
                                                || volumes.needsProofFromNode(pod))
                                ? NODE_DELETED
                                : found);
    }

    private static Optional<List<String>> volumesInUse(Optional<Node> node) {
        return node.map(Node::getStatus).map(NodeStatus::getVolumesInUse);
    }

    /** Fails with a conflict if a renewal has committed since the silence began. */
    private void revoke(Lease silent, FenceDeclaration declaration, List<Pod> pods)
            throws InterruptedException {
        Lease revoked = ObjectCodec.copy(silent);
        Revocations.add(revoked, pods.stream().map(FencedFailoverLoop::uid).toList());
        Lease _ = term.client().resource(Lease.class).update(revoked);
        String node = silent.getMetadata().getName();
        for (Pod pod : pods) {
            log.atInfo()
                    .addKeyValue("pod", ObjectKey.of(pod))
                    .addKeyValue("node", node)
                    .log("fenced pod revoked");
            term.events()
                    .warning(
                            pod,
                            "FencedFailover",
                            "Deleting the pod: it has stopped, because node %s did not renew its Lease for %d s"
                                    .formatted(node, declaration.stopWithin().toSeconds()));
        }
    }

    /**
     * A Lease that lists fenced pods has no owner, so that its promises outlive the Node. A revoked
     * guard stays for good: a machine that joins again must read it before it stages anything.
     */
    private void deleteIfOrphaned(Lease lease) throws InterruptedException {
        String name = lease.getMetadata().getName();
        if (Revocations.guardedIn(lease).isEmpty() && nodes.find("", name).isEmpty()) {
            boolean _ =
                    term.client()
                            .resource(Lease.class)
                            .delete(lease, DeleteOptions.onlyVersion(lease));
        }
    }

    private void taint(Node node, List<Taint> taints) throws InterruptedException {
        if (!taints.equals(Tolerations.taints(node))) {
            var version = Map.of("resourceVersion", node.getMetadata().getResourceVersion());
            Node _ =
                    nodes.patch(
                            ObjectKey.of(node),
                            PatchType.MERGE,
                            Map.of("metadata", version, "spec", Map.of("taints", taints)));
        }
    }

    private static String uid(Pod pod) {
        return pod.getMetadata().getUid();
    }
}
