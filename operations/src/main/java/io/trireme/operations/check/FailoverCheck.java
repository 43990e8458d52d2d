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
import io.trireme.client.ListOptions;
import io.trireme.client.ObjectKey;
import io.trireme.client.lease.FenceDeclaration;
import io.trireme.controllers.fence.FailoverObstacles;
import io.trireme.controllers.volume.FencedVolumes;
import io.trireme.controllers.workload.PodClaims;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/** The rules for fenced failover, applied through the API. */
final class FailoverCheck {
    private static final String LEASES = "kube-node-lease";

    private final ApiClient api;

    FailoverCheck(ApiClient api) {
        this.api = api;
    }

    Optional<String> findObstacle(Pod pod) throws InterruptedException {
        String node = PodStates.node(pod);
        FenceDeclaration declaration =
                api.resource(Lease.class)
                        .find(LEASES, node)
                        .map(FenceDeclaration::of)
                        .orElse(FenceDeclaration.NONE);
        return FailoverObstacles.find(pod, declaration, read(node));
    }

    VolumeProof proofOf(PersistentVolume volume) throws InterruptedException {
        return VolumeProof.of(
                volume, drivers().andThen(driver -> driver.map(FencedVolumes::describe)));
    }

    private FailoverObstacles.Cluster read(String host) throws InterruptedException {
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
        List<Pod> pods =
                api.resource(Pod.class)
                        .extract(
                                "",
                                new ListOptions("", "spec.nodeName=" + host, 0, ""),
                                Optional::of);
        return new FailoverObstacles.Cluster(
                pod -> PodClaims.of(pod).stream().map(bound::get).filter(Objects::nonNull),
                drivers(),
                () -> nodes,
                _ -> pods);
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
