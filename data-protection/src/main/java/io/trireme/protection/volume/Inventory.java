package io.trireme.protection.volume;

import com.google.common.base.Suppliers;

import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.trireme.api.GroupResource;
import io.trireme.api.kinds.Quantities;
import io.trireme.api.nodeclaim.NodeClaim;
import io.trireme.api.pod.NodeAddresses;
import io.trireme.api.text.GoDuration;
import io.trireme.api.text.Sha256;
import io.trireme.api.volume.LocalVolumeProtocol;
import io.trireme.apiserver.ObjectReader;
import io.trireme.client.json.ObjectCodec;
import io.trireme.node.kubelet.volumecopy.VolumeWork;
import io.trireme.protection.volume.ClaimStatus.Data;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The claims, nodes and pods of local volumes, from this server's watch caches. */
record Inventory(ObjectReader objects, VolumeState state) {
    /** On a claim or a StorageClass: a duration, or {@code off}. */
    static final String INTERVAL = "trireme.io/backup-interval";

    static final Duration INTERVAL_MIN = Duration.ofMinutes(5);
    static final GroupResource VOLUMES = new GroupResource("", "persistentvolumes");

    private static final Duration INTERVAL_DEFAULT = Duration.ofHours(1);
    private static final GroupResource CLAIMS = new GroupResource("", "persistentvolumeclaims");
    private static final GroupResource CLASSES =
            new GroupResource("storage.k8s.io", "storageclasses");
    private static final GroupResource NODES = new GroupResource("", "nodes");
    private static final GroupResource PODS = new GroupResource("", "pods");

    /**
     * Returns the claims in the order of their names.
     *
     * @param copies by volume
     */
    List<ClaimStatus> claims(Map<String, List<Copy>> copies, List<VolumeTask> tasks) {
        var lastTasks = new HashMap<String, VolumeTask>();
        Stream.concat(tasks.stream(), tasks.stream().filter(VolumeTask::active))
                .forEach(task -> task.parts().forEach(part -> lastTasks.put(part.volume(), task)));
        Supplier<Map<String, Map<String, Long>>> usage = Suppliers.memoize(state::usage);
        var claims = new ArrayList<ClaimStatus>();
        objects.stream(VOLUMES, "")
                .forEach(volume -> {
                    String name = volume.at("/metadata/name").asString();
                    findClaim(volume)
                            .ifPresent(claim ->
                                    claims.add(
                                            describe(
                                                    volume,
                                                    claim,
                                                    usage.get(),
                                                    copies.getOrDefault(name, List.of()),
                                                    Optional.ofNullable(lastTasks.get(name)))));
                });
        claims.sort(Comparator.comparing(ClaimStatus::key));
        return claims;
    }

    Optional<PersistentVolumeClaim> findClaim(ClaimStatus claim) {
        return objects.find(CLAIMS, claim.namespace(), claim.claim())
                .map(found -> ObjectCodec.fromTree(found, PersistentVolumeClaim.class));
    }

    /** The claim of a volume of the local provisioner, once the node has created the volume. */
    private Optional<ObjectNode> findClaim(JsonNode volume) {
        JsonNode reference = volume.at("/spec/claimRef");
        if (LocalVolumeProtocol.findNode(volume).isEmpty()
                || !LocalVolumeProtocol.isVolumeName(volume.at("/metadata/name").asString())
                || volume.at("/metadata/annotations").has(LocalVolumeProtocol.CREATING)) {
            return Optional.empty();
        }
        return objects.find(
                        CLAIMS,
                        reference.path("namespace").asString(""),
                        reference.path("name").asString(""))
                .filter(claim -> claim.at("/metadata/uid").equals(reference.path("uid")));
    }

    private ClaimStatus describe(
            JsonNode volume,
            JsonNode claim,
            Map<String, Map<String, Long>> usage,
            List<Copy> copies,
            Optional<VolumeTask> task) {
        String name = volume.at("/metadata/name").asString();
        String node = LocalVolumeProtocol.findNode(volume).orElseThrow();
        Optional<Long> used = Optional.ofNullable(usage.getOrDefault(node, Map.of()).get(name));
        Data data =
                findAbsence(node)
                        .orElse(
                                used.isPresent()
                                        ? Data.PRESENT
                                        : usage.containsKey(node) ? Data.MISSING : Data.UNKNOWN);
        String interval = intervalOf(claim, volume).strip();
        boolean off = interval.equalsIgnoreCase("off");
        boolean valid =
                GoDuration.findProblem(interval).isEmpty()
                        && GoDuration.parse(interval).compareTo(INTERVAL_MIN) >= 0;
        return new ClaimStatus(
                claim.at("/metadata/namespace").asString(),
                claim.at("/metadata/name").asString(),
                name,
                Instant.parse(volume.at("/metadata/creationTimestamp").asString()),
                node,
                data,
                data == Data.PRESENT ? List.of() : otherHolders(name, node, usage, copies),
                Quantities.find(volume.at("/spec/capacity/storage")).orElseThrow().value(),
                used,
                Optional.of(valid ? GoDuration.parse(interval) : INTERVAL_DEFAULT)
                        .filter(_ -> !off),
                Optional.of(interval).filter(_ -> !off && !valid),
                copies,
                task);
    }

    /** A node that has not made the newest copy has an outdated directory. */
    private List<String> otherHolders(
            String volume, String node, Map<String, Map<String, Long>> usage, List<Copy> copies) {
        return usage.keySet().stream()
                .filter(other -> !other.equals(node) && usage.get(other).containsKey(volume))
                .filter(other ->
                        copies.isEmpty()
                                || copies.getLast().repository().holder().equals(holderOf(other)))
                .toList();
    }

    /** A claim that a pod owns goes with that pod, so by default it has no copies. */
    private String intervalOf(JsonNode claim, JsonNode volume) {
        boolean ephemeral =
                claim.at("/metadata/ownerReferences")
                        .valueStream()
                        .anyMatch(owner -> owner.path("kind").asString("").equals("Pod"));
        return findInterval(claim)
                .or(() -> Optional.of("off").filter(_ -> ephemeral))
                .or(() ->
                        objects.find(CLASSES, "", volume.at("/spec/storageClassName").asString(""))
                                .flatMap(Inventory::findInterval))
                .orElse(INTERVAL_DEFAULT.toSeconds() + "s");
    }

    private static Optional<String> findInterval(JsonNode object) {
        return object.at("/metadata/annotations").path(INTERVAL).stringValueOpt();
    }

    /** Whether a Node is deleted or not ready. */
    Optional<Data> findAbsence(String name) {
        Optional<ObjectNode> node = findNode(name);
        if (node.isEmpty()) {
            return Optional.of(Data.NODE_DELETED);
        }
        boolean ready =
                node.get()
                        .at("/status/conditions")
                        .valueStream()
                        .anyMatch(one ->
                                one.path("type").asString("").equals("Ready")
                                        && one.path("status").asString("").equals("True"));
        return ready ? Optional.empty() : Optional.of(Data.NODE_NOT_READY);
    }

    boolean isMarkedLost(String volume) {
        return objects.find(VOLUMES, "", volume)
                .filter(found -> found.at("/metadata/annotations").has(LocalVolumeProtocol.LOST))
                .isPresent();
    }

    /** Whether a node has reported a volume to this cluster. */
    boolean has(String node, String volume) {
        return state.usage().getOrDefault(node, Map.of()).containsKey(volume);
    }

    /** A swap in place may have happened, so only the loss of its node allows giving up on it. */
    boolean isCancelable(VolumeTask task) {
        boolean swapping =
                task.phase() == VolumeTask.Phase.SWAP && task.target().equals(task.node());
        return !task.committed() && !(swapping && findAbsence(task.node()).isEmpty());
    }

    /** The nodes that are ready, and whose agents take this cluster's tasks. */
    List<String> workingNodes() {
        return state.usage().keySet().stream().filter(node -> findAbsence(node).isEmpty()).toList();
    }

    Optional<ObjectNode> findNode(String name) {
        return objects.find(NODES, "", name);
    }

    /** By node, the value of an annotation. */
    Map<String, String> annotatedNodes(String annotation) {
        var values = new TreeMap<String, String>();
        objects.stream(NODES, "")
                .forEach(node ->
                        node.at("/metadata/annotations")
                                .path(annotation)
                                .stringValueOpt()
                                .ifPresent(text ->
                                        values.put(node.at("/metadata/name").asString(), text)));
        return values;
    }

    /**
     * The Nodes with local volumes that existed at a time. Later ones have come to replace them.
     */
    int countNodesAt(Instant time) {
        return (int)
                objects.labelled(NODES, "", LocalVolumeProtocol.LABEL, "true").stream()
                        .map(node ->
                                Instant.parse(node.at("/metadata/creationTimestamp").asString()))
                        .filter(created -> !created.isAfter(time))
                        .count();
    }

    /** Whether a node keeps its volumes in the directory that a volume's path names. */
    boolean fits(String volume, String node) {
        String path =
                objects.find(VOLUMES, "", volume)
                        .map(found -> found.at("/spec/local/path").asString(""))
                        .orElse("");
        return findNode(node)
                .map(found -> found.at("/metadata/annotations").path(LocalVolumeProtocol.DIRECTORY))
                .filter(directory -> path.equals(directory.asString("") + "/" + volume))
                .isPresent();
    }

    /**
     * A text that changes when another machine has a node's name, or its certificates are revoked.
     */
    String holderOf(String node) {
        String uid = findNode(node).map(found -> found.at("/metadata/uid").asString()).orElse("");
        NodeClaim claim =
                objects.find(
                                new GroupResource("", "configmaps"),
                                NodeClaim.NAMESPACE,
                                NodeClaim.configMapName(node))
                        .map(map -> NodeClaim.parse(key -> map.path("data").path(key).asString("")))
                        .orElse(NodeClaim.NONE);
        return Sha256.hex(node + " " + uid + " " + claim.validFrom()).substring(0, 8);
    }

    Optional<VolumeWork.Peer> findPeer(String name) {
        return findNode(name)
                .flatMap(node ->
                        NodeAddresses.of(node).preferred().stream()
                                .findFirst()
                                .map(address ->
                                        new VolumeWork.Peer(
                                                name,
                                                address.canonical(),
                                                node.at(
                                                                "/status/daemonEndpoints/kubeletEndpoint/Port")
                                                        .asInt(0))));
    }

    /** The pods of a namespace that have a node and a claim, and have not ended. */
    List<ClaimUser> users(String namespace) {
        return objects.stream(PODS, namespace)
                .flatMap(pod -> ClaimUser.find(pod).stream())
                .toList();
    }
}
