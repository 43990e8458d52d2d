package io.trireme.controllers.fence;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.VolumeNodeAffinity;
import io.fabric8.kubernetes.api.model.storage.CSIDriver;
import io.trireme.api.pod.FencedPods;
import io.trireme.api.pod.NodeSelectors;
import io.trireme.api.pod.PodStates;
import io.trireme.api.pod.VolumeProof;
import io.trireme.client.lease.FenceDeclaration;
import io.trireme.client.lease.RestartNotice;
import io.trireme.controllers.volume.FencedVolumes;
import io.trireme.controllers.workload.Owners;
import io.trireme.controllers.workload.PodClaims;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The reasons why the fenced pods of one node cannot move. */
public final class FailoverObstacles {
    /**
     * The objects on which a failover depends.
     *
     * @param volumes gives the volume of each bound claim of a pod
     */
    public record Cluster(
            Function<Pod, Stream<PersistentVolume>> volumes,
            Function<String, Optional<CSIDriver>> drivers,
            Supplier<List<Node>> nodes,
            Function<String, List<Pod>> podsOnNode) {
        private Optional<VolumeProof.Driver> findDriver(String name) {
            return drivers.apply(name).map(FencedVolumes::describe);
        }
    }

    /**
     * @param usualAtStart whether a new pod that will be able to move also has it for a moment
     */
    record Obstacle(String reason, boolean usualAtStart) {}

    private static final String WATCHDOG_REMEDY =
            "Set node-fence=watchdog, which needs a working watchdog on the node";

    private static final String AGENT_REMEDY =
            "Start the node's agent: node-fence=watchdog guards nothing while it is stopped";

    private final FenceDeclaration declaration;
    private final Cluster cluster;
    private final Optional<List<String>> volumesInUse;

    /**
     * @param volumesInUse the node's report, or empty to assume that a lost node reports nothing
     */
    FailoverObstacles(
            FenceDeclaration declaration, Cluster cluster, Optional<List<String>> volumesInUse) {
        this.declaration = declaration;
        this.cluster = cluster;
        this.volumesInUse = volumesInUse;
    }

    /** The reason why a fenced pod would not move if its node were lost, with the remedy. */
    public static Optional<String> find(Pod pod, FenceDeclaration declaration, Cluster cluster) {
        return new FailoverObstacles(declaration, cluster, Optional.empty())
                .find(pod)
                .map(Obstacle::reason);
    }

    /** The reason why a pod could run on no other node, with or without fenced failover. */
    public static Optional<String> findTie(Pod pod, Cluster cluster) {
        return new FailoverObstacles(FenceDeclaration.NONE, cluster, Optional.empty())
                .findTieToNode(pod, cluster.volumes().apply(pod).toList());
    }

    Optional<Obstacle> find(Pod pod) {
        return find(pod, new HashSet<>());
    }

    private Optional<Obstacle> find(Pod pod, Set<String> visited) {
        visited.add(uid(pod));
        List<PersistentVolume> volumes = cluster.volumes().apply(pod).toList();
        Optional<String> tie = findTieToNode(pod, volumes);
        if (tie.isPresent()) {
            return Optional.of(new Obstacle(tie.get(), /* usualAtStart= */ false));
        }
        return findUndeclared(pod)
                .or(() -> findUnproven(pod, volumes))
                .or(() -> findShared(pod, volumes, visited))
                .map(reason -> new Obstacle(reason, /* usualAtStart= */ true));
    }

    /** Whether the expiry of the Lease is enough to take a pod's volume from its node. */
    public static boolean isProvenByExpiry(VolumeProof proof, String podUid, Set<String> guarded) {
        return proof != VolumeProof.UNSTAGE_OR_RESET || guarded.contains(podUid);
    }

    private Optional<String> findTieToNode(Pod pod, List<PersistentVolume> volumes) {
        Optional<String> owner = Owners.controllerOf(pod).map(OwnerReference::getKind);
        if (owner.isEmpty() && !PodStates.terminating(pod)) {
            return Optional.of("no controller would create it again");
        }
        if (owner.isPresent() && !FencedPods.isReplacedElsewhere(pod)) {
            return Optional.of("a DaemonSet's pod or a static pod belongs to its node");
        }
        return volumes.stream()
                .filter(volume -> isLocal(volume, PodStates.node(pod)))
                .findFirst()
                .map(volume ->
                        "its volume "
                                + name(volume)
                                + " is local to the node. Use a StorageClass whose volumes other nodes can mount");
    }

    /** Drivers pin a volume by labels of their own, so look for another Node that fits. */
    private boolean isLocal(PersistentVolume volume, String node) {
        VolumeNodeAffinity affinity = volume.getSpec().getNodeAffinity();
        if (volume.getSpec().getLocal() != null) {
            return true;
        }
        if (affinity == null || affinity.getRequired() == null) {
            return false;
        }
        var terms = affinity.getRequired().getNodeSelectorTerms();
        return cluster.nodes().get().stream()
                .filter(other -> !name(other).equals(node))
                .noneMatch(
                        other -> terms.stream().anyMatch(is -> NodeSelectors.matches(is, other)));
    }

    private Optional<String> findUndeclared(Pod pod) {
        if (declaration.restored()) {
            return Optional.of(
                    "its node has not renewed its Lease since the cluster was restored or recovered. Start the node's agent. Or, once the machine is off, run: kubectl taint node %s %s=nodeshutdown:NoExecute"
                            .formatted(PodStates.node(pod), FencedPods.OUT_OF_SERVICE));
        }
        if (declaration.pods().contains(uid(pod))) {
            return Optional.empty();
        }
        return Optional.of(
                "its node has not declared that it enforces the fence. A stock kubelet never does");
    }

    private Optional<String> findUnproven(Pod pod, List<PersistentVolume> volumes) {
        if (volumes.size() < PodClaims.of(pod).size()) {
            return Optional.of("one of its claims has no PersistentVolume");
        }
        for (PersistentVolume volume : volumes) {
            VolumeProof proof = VolumeProof.of(volume, cluster::findDriver);
            if (!isProvenByExpiry(proof, uid(pod), declaration.guarded())
                    && !isReportedUnstaged(volume)) {
                return Optional.of(unproven(name(volume)) + driverRemedy(volume));
            }
        }
        return PodClaims.volumes(pod).stream()
                .filter(inline ->
                        !isProvenByExpiry(VolumeProof.of(inline), uid(pod), declaration.guarded()))
                .findFirst()
                .map(inline -> unproven(inline.getName()));
    }

    /** A stale report is harmless, because the attach/detach controller reads it again. */
    private boolean isReportedUnstaged(PersistentVolume volume) {
        return volumesInUse.isPresent()
                && VolumeProof.attachesToOneNode(volume, cluster::findDriver)
                && FencedVolumes.csiName(volume).noneMatch(volumesInUse.get()::contains);
    }

    private String unproven(String volume) {
        boolean agentStopped = declaration.stopWithin().compareTo(RestartNotice.DURATION) >= 0;
        return "the node's kernel could still write its volume "
                + volume
                + ". "
                + (agentStopped ? AGENT_REMEDY : WATCHDOG_REMEDY);
    }

    private String driverRemedy(PersistentVolume volume) {
        if (!VolumeProof.attachesToOneNode(volume, cluster::findDriver)) {
            return "";
        }
        return ". Or, only if a detach cuts the node off from the storage (Ceph's does not), annotate the CSIDriver %s with %s=true"
                .formatted(volume.getSpec().getCsi().getDriver(), VolumeProof.ANNOTATION);
    }

    /** Pods that share a staged volume move together or not at all. */
    private Optional<String> findShared(
            Pod pod, List<PersistentVolume> volumes, Set<String> visited) {
        List<String> names =
                volumes.stream()
                        .filter(VolumeProof::isNeeded)
                        .map(FailoverObstacles::name)
                        .toList();
        if (names.isEmpty()) {
            return Optional.empty();
        }
        for (Pod other : cluster.podsOnNode().apply(PodStates.node(pod))) {
            if (visited.contains(uid(other))
                    || PodStates.finished(other)
                    || declaration.revoked().contains(uid(other))) {
                continue;
            }
            Optional<String> shared =
                    cluster.volumes()
                            .apply(other)
                            .map(FailoverObstacles::name)
                            .filter(names::contains)
                            .findFirst();
            if (shared.isPresent()
                    && (!FencedPods.isRequested(other) || find(other, visited).isPresent())) {
                return Optional.of(
                        "it shares its volume %s with the pod %s, which stays on the node"
                                .formatted(shared.get(), name(other)));
            }
        }
        return Optional.empty();
    }

    private static String name(HasMetadata object) {
        return object.getMetadata().getName();
    }

    private static String uid(Pod pod) {
        return pod.getMetadata().getUid();
    }
}
