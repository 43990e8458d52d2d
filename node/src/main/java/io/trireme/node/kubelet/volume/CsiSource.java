package io.trireme.node.kubelet.volume;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.CSIPersistentVolumeSource;
import io.fabric8.kubernetes.api.model.CSIVolumeSource;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.SecretReference;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.storage.CSIDriverSpec;
import io.trireme.api.volume.CsiVolumeId;
import io.trireme.node.kubelet.csi.CsiPlugin;
import io.trireme.node.kubelet.csi.v1.Csi;
import io.trireme.node.kubelet.csi.v1.Csi.NodeServiceCapability.RPC;
import io.trireme.node.kubelet.csi.v1.Csi.VolumeCapability.AccessMode.Mode;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A CSI volume as a PersistentVolume or a pod describes it, and the decisions that follow. Pure.
 *
 * @param name of the PersistentVolume, or of the pod's inline volume
 * @param bound empty for an inline volume
 */
record CsiSource(String name, CSIPersistentVolumeSource spec, Optional<BoundClaim> bound) {
    private static final String POD_INFO = "csi.storage.k8s.io/";

    static CsiSource of(BoundClaim bound) {
        return new CsiSource(
                bound.volumeName(), bound.volume().getSpec().getCsi(), Optional.of(bound));
    }

    static CsiSource inline(Pod pod, Volume volume) {
        CSIVolumeSource inline = volume.getCsi();
        var spec = new CSIPersistentVolumeSource();
        spec.setDriver(inline.getDriver());
        spec.setVolumeHandle(
                CsiVolumeId.inline(inline.getDriver(), pod.getMetadata().getUid(), volume.getName())
                        .handle());
        spec.setFsType(inline.getFsType());
        spec.setReadOnly(inline.getReadOnly());
        spec.setVolumeAttributes(inline.getVolumeAttributes());
        if (inline.getNodePublishSecretRef() != null) {
            spec.setNodePublishSecretRef(
                    new SecretReference(
                            inline.getNodePublishSecretRef().getName(),
                            pod.getMetadata().getNamespace()));
        }
        return new CsiSource(volume.getName(), spec, Optional.empty());
    }

    CsiVolumeId id() {
        return new CsiVolumeId(spec.getDriver(), spec.getVolumeHandle());
    }

    boolean isBlock() {
        return bound.filter(BoundClaim::isBlock).isPresent();
    }

    /**
     * @param driver of the CSIDriver object; without fields if there is none
     * @throws VolumeException if the driver does not serve this kind of volume
     */
    CsiRecord record(CSIDriverSpec driver) {
        String mode = bound.isPresent() ? "Persistent" : "Ephemeral";
        List<String> modes =
                driver.getVolumeLifecycleModes().isEmpty()
                        ? List.of("Persistent")
                        : driver.getVolumeLifecycleModes();
        if (!modes.contains(mode)) {
            throw new VolumeException(
                    "volume mode \"%s\" not supported by driver %s (its CSIDriver allows %s)"
                            .formatted(mode, spec.getDriver(), modes));
        }
        boolean attached = bound.isPresent() && !Boolean.FALSE.equals(driver.getAttachRequired());
        return new CsiRecord(
                spec.getDriver(),
                spec.getVolumeHandle(),
                name,
                bound.isEmpty(),
                isBlock(),
                attached,
                false);
    }

    Csi.VolumeCapability capability(CsiPlugin plugin, Optional<FsGroup> fsGroup) {
        var capability =
                Csi.VolumeCapability.newBuilder()
                        .setAccessMode(
                                Csi.VolumeCapability.AccessMode.newBuilder()
                                        .setMode(accessMode(plugin)));
        if (isBlock()) {
            return capability
                    .setBlock(Csi.VolumeCapability.BlockVolume.getDefaultInstance())
                    .build();
        }
        var mount =
                Csi.VolumeCapability.MountVolume.newBuilder()
                        .setFsType(fsType())
                        .addAllMountFlags(bound.map(BoundClaim::mountOptions).orElse(List.of()));
        fsGroup.filter(_ -> plugin.supports(RPC.Type.VOLUME_MOUNT_GROUP))
                .ifPresent(wanted -> mount.setVolumeMountGroup(Integer.toString(wanted.group())));
        return capability.setMount(mount).build();
    }

    private Mode accessMode(CsiPlugin plugin) {
        boolean precise = plugin.supports(RPC.Type.SINGLE_NODE_MULTI_WRITER);
        return switch (accessModes().getFirst()) {
            case "ReadOnlyMany" -> Mode.MULTI_NODE_READER_ONLY;
            case "ReadWriteMany" -> Mode.MULTI_NODE_MULTI_WRITER;
            case "ReadWriteOncePod" ->
                    precise ? Mode.SINGLE_NODE_SINGLE_WRITER : Mode.SINGLE_NODE_WRITER;
            default -> precise ? Mode.SINGLE_NODE_MULTI_WRITER : Mode.SINGLE_NODE_WRITER;
        };
    }

    private List<String> accessModes() {
        return bound.map(claim -> claim.volume().getSpec().getAccessModes())
                .filter(modes -> !modes.isEmpty())
                .orElse(List.of("ReadWriteOnce"));
    }

    private String fsType() {
        return requireNonNullElse(spec.getFsType(), "");
    }

    /** Whether the kubelet, and not the driver, applies the pod's fsGroup to a writable volume. */
    boolean takesFsGroup(CsiPlugin plugin, CSIDriverSpec driver) {
        if (isBlock() || plugin.supports(RPC.Type.VOLUME_MOUNT_GROUP)) {
            return false;
        }
        return switch (requireNonNullElse(driver.getFsGroupPolicy(), "")) {
            case "None" -> false;
            case "File" -> true;
            default ->
                    !fsType().isEmpty()
                            && accessModes().stream()
                                    .anyMatch(mode -> mode.startsWith("ReadWriteOnce"));
        };
    }

    /** The volume's attributes, and the pod's identity if the driver asks for it. */
    Map<String, String> volumeContext(Pod pod, CSIDriverSpec driver) {
        var context = new TreeMap<>(spec.getVolumeAttributes());
        if (Boolean.TRUE.equals(driver.getPodInfoOnMount())) {
            context.put(POD_INFO + "pod.name", pod.getMetadata().getName());
            context.put(POD_INFO + "pod.namespace", pod.getMetadata().getNamespace());
            context.put(POD_INFO + "pod.uid", pod.getMetadata().getUid());
            context.put(
                    POD_INFO + "serviceAccount.name",
                    requireNonNullElse(pod.getSpec().getServiceAccountName(), ""));
            context.put(POD_INFO + "ephemeral", Boolean.toString(bound.isEmpty()));
        }
        return context;
    }
}
