package io.trireme.chaos.application;

import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import io.fabric8.kubernetes.api.model.VolumeMountBuilder;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.api.model.storage.CSIDriver;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import io.trireme.api.pod.PodStates;
import io.trireme.api.pod.VolumeProof;
import io.trireme.client.ApiClient;
import io.trireme.client.ListOptions;
import io.trireme.client.lease.FenceDeclaration;

import java.io.IOException;
import java.util.HashMap;
import java.util.Optional;
import java.util.function.Supplier;

/** The volume of a {@link FencedWriter}. */
public record WriterVolume(Supplier<ApiClient> api, String namespace, String storageClass) {
    static final String CLAIM = "data";

    /** The reason why a claim of the class would not get a new volume. */
    public Optional<String> findClassProblem() throws InterruptedException {
        if (api.get().resource(StorageClass.class).list("", ListOptions.ALL).items().stream()
                .noneMatch(one -> one.getMetadata().getName().equals(storageClass))) {
            return Optional.of("the cluster has no StorageClass \"" + storageClass + "\"");
        }
        return api.get().resource(PersistentVolume.class).list("", ListOptions.ALL).items().stream()
                .filter(one ->
                        storageClass.equals(one.getSpec().getStorageClassName())
                                && one.getSpec().getClaimRef() == null)
                .findFirst()
                .map(one ->
                        "the writer could take the unclaimed volume %s; reserve it with a claimRef first"
                                .formatted(one.getMetadata().getName()));
    }

    /** Creates the claim, and makes the pod write to it. */
    void addTo(PodSpec pod, Application manifests) throws IOException, InterruptedException {
        PersistentVolumeClaim claim = manifests.manifest("claim.yaml", PersistentVolumeClaim.class);
        claim.getSpec().setStorageClassName(storageClass);
        api.get().resource(PersistentVolumeClaim.class).create(claim);
        manifests.setProgram(pod, "volume-writer.sh");
        pod.getSecurityContext().setFsGroup(pod.getSecurityContext().getRunAsUser());
        pod.getVolumes()
                .add(
                        new VolumeBuilder()
                                .withName(CLAIM)
                                .withNewPersistentVolumeClaim(CLAIM, false)
                                .build());
        pod.getContainers()
                .getFirst()
                .getVolumeMounts()
                .add(new VolumeMountBuilder().withName(CLAIM).withMountPath("/data").build());
    }

    /** The proof by which the volume would leave the node of a running pod, if there is one. */
    public Optional<String> findProof(Pod pod) throws InterruptedException {
        ApiClient client = api.get();
        String name =
                client.resource(PersistentVolumeClaim.class)
                        .require(namespace, CLAIM)
                        .getSpec()
                        .getVolumeName();
        PersistentVolume volume = client.resource(PersistentVolume.class).require("", name);
        var drivers = new HashMap<String, VolumeProof.Driver>();
        for (CSIDriver one : client.resource(CSIDriver.class).list("", ListOptions.ALL).items()) {
            drivers.put(
                    one.getMetadata().getName(),
                    VolumeProof.Driver.of(one.getMetadata(), one.getSpec().getAttachRequired()));
        }
        Lease lease = client.resource(Lease.class).require("kube-node-lease", PodStates.node(pod));
        boolean guarded = FenceDeclaration.of(lease).guarded().contains(pod.getMetadata().getUid());
        return switch (VolumeProof.of(volume, driver -> Optional.ofNullable(drivers.get(driver)))) {
            case DETACH -> Optional.of("the driver's detach revokes the node's access");
            case UNSTAGE_OR_RESET ->
                    Optional.of("the node unstages it, or its watchdog resets the machine")
                            .filter(_ -> guarded);
            case NOT_NEEDED -> Optional.empty();
        };
    }
}
