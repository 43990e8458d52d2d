package io.trireme.server.scheduling;

import com.google.common.base.Suppliers;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.api.model.storage.CSIDriver;
import io.trireme.api.GroupResource;
import io.trireme.api.pod.FencedPods;
import io.trireme.api.pod.VolumeProof;
import io.trireme.apiserver.ObjectReader;
import io.trireme.client.json.ObjectCodec;
import io.trireme.client.lease.FenceDeclaration;
import io.trireme.controllers.fence.FailoverObstacles;
import io.trireme.controllers.volume.FencedVolumes;
import io.trireme.controllers.workload.PodClaims;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The rules of fenced failover, applied to this server's watch caches. An instance reads the Nodes
 * at most once, so it serves one explanation or one round of a survey.
 *
 * @param nodes with only their names and labels
 */
record CachedFailover(ObjectReader objects, Supplier<List<Node>> nodes) {
    private static final String NODE_LEASES = "kube-node-lease";
    private static final GroupResource LEASES = new GroupResource("coordination.k8s.io", "leases");
    private static final GroupResource CLAIMS = new GroupResource("", "persistentvolumeclaims");
    private static final GroupResource DRIVERS = new GroupResource("storage.k8s.io", "csidrivers");

    CachedFailover(ObjectReader objects) {
        this(
                objects,
                Suppliers.memoize(() ->
                        objects.stream(NodeLossExplainer.NODES, "")
                                .map(CachedFailover::outline)
                                .toList()));
    }

    /** The names of the nodes that fence a pod. */
    List<String> fencingNodes() {
        return objects.stream(LEASES, NODE_LEASES)
                .filter(lease -> !declaration(lease).pods().isEmpty())
                .map(lease -> lease.at("/metadata/name").asString(""))
                .sorted()
                .toList();
    }

    /**
     * By uid, why each fenced pod among all pods of a node cannot move, and why a fence would not
     * help the others that have claims.
     */
    Map<String, String> obstacles(String node, List<Pod> pods) {
        FenceDeclaration fence =
                objects.find(LEASES, NODE_LEASES, node)
                        .map(CachedFailover::declaration)
                        .orElse(FenceDeclaration.NONE);
        var cluster =
                new FailoverObstacles.Cluster(this::volumesOf, this::findDriver, nodes, _ -> pods);
        var obstacles = new HashMap<String, String>();
        for (Pod pod : pods) {
            Optional<String> obstacle = Optional.empty();
            if (FencedPods.isRequested(pod)) {
                obstacle = FailoverObstacles.find(pod, fence, cluster);
            } else if (!PodClaims.of(pod).isEmpty()) {
                obstacle = FailoverObstacles.findTie(pod, cluster);
            }
            obstacle.ifPresent(reason -> obstacles.put(pod.getMetadata().getUid(), reason));
        }
        return obstacles;
    }

    /** Whether a replacement of the pod would wait for a volume's detach. */
    boolean hasExclusiveVolume(Pod pod) {
        return volumesOf(pod)
                .anyMatch(volume ->
                        VolumeProof.attachesToOneNode(
                                volume, name -> findDriver(name).map(FencedVolumes::describe)));
    }

    private static Node outline(ObjectNode tree) {
        ObjectNode metadata = tree.objectNode();
        for (String field : List.of("name", "labels")) {
            tree.path("metadata").optional(field).ifPresent(value -> metadata.set(field, value));
        }
        var node = new Node();
        node.setMetadata(ObjectCodec.fromTree(metadata, ObjectMeta.class));
        return node;
    }

    private static FenceDeclaration declaration(JsonNode lease) {
        return FenceDeclaration.of(ObjectCodec.fromTree(lease, Lease.class));
    }

    private Optional<CSIDriver> findDriver(String name) {
        return objects.find(DRIVERS, "", name)
                .map(tree -> ObjectCodec.fromTree(tree, CSIDriver.class));
    }

    private Stream<PersistentVolume> volumesOf(Pod pod) {
        return PodClaims.of(pod).stream()
                .flatMap(key -> objects.find(CLAIMS, key.namespace(), key.name()).stream())
                .map(claim -> claim.at("/spec/volumeName").asString(""))
                .filter(name -> !name.isEmpty())
                .flatMap(name -> objects.find(NodeLossExplainer.VOLUMES, "", name).stream())
                .map(volume -> ObjectCodec.fromTree(volume, PersistentVolume.class));
    }
}
