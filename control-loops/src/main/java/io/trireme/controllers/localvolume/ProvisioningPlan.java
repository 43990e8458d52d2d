package io.trireme.controllers.localvolume;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeSelector;
import io.fabric8.kubernetes.api.model.NodeSelectorRequirement;
import io.fabric8.kubernetes.api.model.NodeSelectorTerm;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimSpec;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.TopologySelectorLabelRequirement;
import io.fabric8.kubernetes.api.model.TopologySelectorTerm;
import io.fabric8.kubernetes.api.model.VolumeNodeAffinity;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import io.fabric8.kubernetes.api.model.storage.StorageClassBuilder;
import io.trireme.api.volume.LocalVolumeProtocol;
import io.trireme.controllers.volume.VolumeStates;

import java.util.List;
import java.util.Optional;

/** The objects that the provisioner creates, and the claims that it cannot serve. */
final class ProvisioningPlan {
    static final String PROVISIONER = LocalVolumeProtocol.PROVISIONER;
    static final String CLASS_NAME = "local";

    private ProvisioningPlan() {}

    static StorageClass storageClass(boolean isDefault) {
        return new StorageClassBuilder()
                .withNewMetadata()
                .withName(CLASS_NAME)
                .addToAnnotations(VolumeStates.DEFAULT_CLASS, Boolean.toString(isDefault))
                .endMetadata()
                .withProvisioner(PROVISIONER)
                .withReclaimPolicy("Delete")
                .withAllowVolumeExpansion(true)
                .withVolumeBindingMode("WaitForFirstConsumer")
                .withAllowedTopologies(
                        new TopologySelectorTerm(
                                List.of(
                                        new TopologySelectorLabelRequirement(
                                                LocalVolumeProtocol.LABEL, List.of("true")))))
                .build();
    }

    /** Whether the binder has asked this provisioner for the claim's volume. */
    static boolean isRequested(PersistentVolumeClaim claim) {
        return VolumeStates.volumeOf(claim).isEmpty()
                && claim.getMetadata().getDeletionTimestamp() == null
                && VolumeStates.annotation(claim, "volume.kubernetes.io/storage-provisioner")
                        .equals(Optional.of(PROVISIONER));
    }

    /** Whether a bound claim asks for more than its status shows. */
    static boolean wantsMore(PersistentVolumeClaim claim) {
        Quantity has =
                claim.getStatus() == null ? null : claim.getStatus().getCapacity().get("storage");
        return has != null
                && VolumeStates.isBound(claim)
                && VolumeStates.size(claim).compareTo(has.getNumericalAmount()) > 0;
    }

    static String volumeName(PersistentVolumeClaim claim) {
        return "pvc-" + claim.getMetadata().getUid();
    }

    static Optional<String> findObstacle(PersistentVolumeClaim claim, StorageClass storageClass) {
        PersistentVolumeClaimSpec spec = claim.getSpec();
        if (!VolumeStates.has(claim, VolumeStates.SELECTED_NODE)) {
            return Optional.of("the class needs volumeBindingMode: WaitForFirstConsumer");
        } else if (!storageClass.getParameters().isEmpty()) {
            return Optional.of("the provisioner has no parameters");
        } else if ("Block".equals(spec.getVolumeMode())) {
            return Optional.of("volumeMode Block is not supported");
        } else if (!spec.getAccessModes().stream()
                .allMatch(mode -> mode.startsWith("ReadWriteOnce"))) {
            return Optional.of(
                    "only the access modes ReadWriteOnce and ReadWriteOncePod are supported");
        } else if (spec.getSelector() != null) {
            return Optional.of("a claim with a selector is not supported");
        } else if (spec.getDataSource() != null || spec.getDataSourceRef() != null) {
            return Optional.of("a data source is not supported");
        } else if (!VolumeStates.orEmpty(spec.getVolumeAttributesClassName()).isEmpty()) {
            return Optional.of("a VolumeAttributesClass is not supported");
        }
        return Optional.empty();
    }

    /** Returns a volume's path on a node; empty if the node offers no local volumes. */
    static Optional<String> findPath(Node node, String volume) {
        return VolumeStates.annotation(node, LocalVolumeProtocol.DIRECTORY)
                .map(directory -> directory + "/" + volume);
    }

    static PersistentVolume volume(
            PersistentVolumeClaim claim, StorageClass storageClass, String node, String path) {
        var onNode =
                new NodeSelectorTerm(
                        List.of(
                                new NodeSelectorRequirement(
                                        LocalVolumeProtocol.HOSTNAME, "In", List.of(node))),
                        List.of());
        return new PersistentVolumeBuilder()
                .withNewMetadata()
                .withName(volumeName(claim))
                .addToAnnotations(VolumeStates.PROVISIONED_BY, PROVISIONER)
                .addToAnnotations(LocalVolumeProtocol.CREATING, "true")
                .withFinalizers(LocalVolumePlan.FINALIZER)
                .endMetadata()
                .withNewSpec()
                .withStorageClassName(storageClass.getMetadata().getName())
                .withPersistentVolumeReclaimPolicy(
                        requireNonNullElse(storageClass.getReclaimPolicy(), "Delete"))
                .withMountOptions(storageClass.getMountOptions())
                .withAccessModes(claim.getSpec().getAccessModes())
                .withVolumeMode("Filesystem")
                .addToCapacity(
                        "storage", claim.getSpec().getResources().getRequests().get("storage"))
                .withNewLocal(null, path)
                .withNodeAffinity(new VolumeNodeAffinity(new NodeSelector(List.of(onNode))))
                .withNewClaimRef()
                .withApiVersion("v1")
                .withKind("PersistentVolumeClaim")
                .withNamespace(claim.getMetadata().getNamespace())
                .withName(claim.getMetadata().getName())
                .withUid(claim.getMetadata().getUid())
                .endClaimRef()
                .endSpec()
                .build();
    }
}
