package io.trireme.operations.check;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.api.model.storage.CSIDriver;
import io.trireme.api.pod.PodStates;
import io.trireme.api.pod.VolumeProof;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiClientException;
import io.trireme.client.ApiUnreachableException;
import io.trireme.client.ListOptions;
import io.trireme.client.ObjectKey;
import io.trireme.client.lease.FenceDeclaration;
import io.trireme.controllers.fence.FailoverObstacles;
import io.trireme.controllers.volume.FencedVolumes;
import io.trireme.controllers.workload.PodClaims;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/** This build's rules for fenced failover, applied through the API. The servers may be older. */
public final class FailoverCheck {
    private static final String LEASES = "kube-node-lease";

    private final ApiClient api;

    /** A pod that its node fences, and that this build would not move. */
    public record StrandedPod(ObjectKey pod, String node, String reason) {
        String sentence() {
            return "the fenced pod %s will not move if %s is lost: %s".formatted(pod, node, reason);
        }
    }

    public FailoverCheck(ApiClient api) {
        this.api = api;
    }

    /** Lists pods only on the nodes that fence some, one node at a time. */
    public List<StrandedPod> strandedPods() throws InterruptedException {
        var declarations = new TreeMap<String, FenceDeclaration>();
        list(Lease.class, LEASES)
                .forEach(lease ->
                        declarations.put(
                                lease.getMetadata().getName(), FenceDeclaration.of(lease)));
        declarations.values().removeIf(declaration -> declaration.pods().isEmpty());
        if (declarations.isEmpty()) {
            return List.of();
        }
        Storage storage = readStorage();
        var stranded = new ArrayList<StrandedPod>();
        for (var entry : declarations.entrySet()) {
            String node = entry.getKey();
            FailoverObstacles.Cluster cluster = read(node, storage);
            for (Pod pod : cluster.podsOnNode().apply(node)) {
                if (entry.getValue().pods().contains(pod.getMetadata().getUid())) {
                    FailoverObstacles.find(pod, entry.getValue(), cluster)
                            .ifPresent(reason ->
                                    stranded.add(new StrandedPod(ObjectKey.of(pod), node, reason)));
                }
            }
        }
        return stranded;
    }

    /** As {@link #strandedPods}, for an upgrade, which a failure to read them must not stop. */
    public List<String> upgradeWarnings() throws InterruptedException {
        try {
            return strandedPods().stream().map(StrandedPod::sentence).toList();
        } catch (ApiClientException | ApiUnreachableException e) {
            return List.of(
                    "cannot find out whether fenced pods will still move: " + e.getMessage());
        }
    }

    Optional<String> findObstacle(Pod pod) throws InterruptedException {
        String node = PodStates.node(pod);
        FenceDeclaration declaration =
                api.resource(Lease.class)
                        .find(LEASES, node)
                        .map(FenceDeclaration::of)
                        .orElse(FenceDeclaration.NONE);
        return FailoverObstacles.find(pod, declaration, read(node, readStorage()));
    }

    VolumeProof proofOf(PersistentVolume volume) throws InterruptedException {
        return VolumeProof.of(
                volume, drivers().andThen(driver -> driver.map(FencedVolumes::describe)));
    }

    /**
     * @param bound the volumes, by their claims
     * @param nodes with only their names and labels
     */
    private record Storage(
            Map<ObjectKey, PersistentVolume> bound,
            Function<String, Optional<CSIDriver>> drivers,
            List<Node> nodes) {}

    private FailoverObstacles.Cluster read(String node, Storage storage)
            throws InterruptedException {
        List<Pod> pods =
                api.resource(Pod.class)
                        .extract(
                                "",
                                new ListOptions("", "spec.nodeName=" + node, 0, ""),
                                Optional::of);
        return new FailoverObstacles.Cluster(
                pod ->
                        PodClaims.of(pod).stream()
                                .map(storage.bound()::get)
                                .filter(Objects::nonNull),
                storage.drivers(),
                storage::nodes,
                _ -> pods);
    }

    private Storage readStorage() throws InterruptedException {
        var volumes = new HashMap<String, PersistentVolume>();
        list(PersistentVolume.class, "")
                .forEach(volume -> volumes.put(volume.getMetadata().getName(), volume));
        var bound = new HashMap<ObjectKey, PersistentVolume>();
        api.resource(PersistentVolumeClaim.class)
                .extract(
                        "",
                        ListOptions.ALL,
                        claim ->
                                Optional.ofNullable(claim.getSpec().getVolumeName())
                                        .map(volumes::get)
                                        .map(volume -> Map.entry(ObjectKey.of(claim), volume)))
                .forEach(entry -> bound.put(entry.getKey(), entry.getValue()));
        List<Node> nodes =
                api.resource(Node.class)
                        .extract(
                                "",
                                ListOptions.ALL,
                                node ->
                                        Optional.of(
                                                new NodeBuilder()
                                                        .withNewMetadata()
                                                        .withName(node.getMetadata().getName())
                                                        .withLabels(node.getMetadata().getLabels())
                                                        .endMetadata()
                                                        .build()));
        return new Storage(bound, drivers(), nodes);
    }

    private Function<String, Optional<CSIDriver>> drivers() throws InterruptedException {
        List<CSIDriver> all = list(CSIDriver.class, "");
        return name ->
                all.stream().filter(one -> one.getMetadata().getName().equals(name)).findAny();
    }

    private <T extends HasMetadata> List<T> list(Class<T> type, String namespace)
            throws InterruptedException {
        return api.resource(type)
                .extract(
                        namespace,
                        ListOptions.ALL,
                        object -> {
                            object.getMetadata().setManagedFields(List.of());
                            return Optional.of(object);
                        });
    }
}
