package io.trireme.controllers.volume;

import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.storage.CSIDriver;
import io.trireme.api.pod.VolumeProof;
import io.trireme.api.volume.CsiVolumeId;
import io.trireme.client.ObjectKey;
import io.trireme.client.informer.Informer;
import io.trireme.client.informer.RequiredInformers;
import io.trireme.controllers.workload.PodClaims;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The volumes of pods and the proofs that they need, from the controllers' caches. */
public record FencedVolumes(
        Informer<PersistentVolumeClaim> claims,
        Informer<PersistentVolume> volumes,
        Informer<CSIDriver> drivers) {
    /**
     * On a VolumeAttachment: the uids of revoked pods, and the proof that their node cannot write
     * the volume. It holds whatever becomes of the Node, until another pod needs the volume there.
     */
    public static final String RELEASED = "trireme.io/released-by-fence";

    /** On the VolumeAttachment of a fenced pod, which outlives the pod: no timeout detaches it. */
    public static final String NEEDS_PROOF = "trireme.io/detach-needs-proof";

    public static FencedVolumes from(RequiredInformers informers) {
        return new FencedVolumes(
                informers.informer(PersistentVolumeClaim.class),
                informers.informer(PersistentVolume.class),
                informers.informer(CSIDriver.class));
    }

    public VolumeProof proof(PersistentVolume volume) {
        return VolumeProof.of(volume, name -> findDriver(name).map(FencedVolumes::describe));
    }

    /** Whether the pod has a volume that only its node can prove to be safe, or an unknown one. */
    public boolean needsProofFromNode(Pod pod) {
        List<VolumeProof> proofs = of(pod).map(this::proof).toList();
        return proofs.size() < PodClaims.of(pod).size()
                || proofs.contains(VolumeProof.UNSTAGE_OR_RESET)
                || PodClaims.volumes(pod).stream()
                        .anyMatch(inline -> VolumeProof.of(inline) == VolumeProof.UNSTAGE_OR_RESET);
    }

    public Stream<PersistentVolume> of(Pod pod) {
        return PodClaims.of(pod).stream()
                .flatMap(key -> claims.find(key).stream())
                .map(claim -> ObjectKey.clusterScoped(VolumeStates.volumeOf(claim)))
                .flatMap(key -> volumes.find(key).stream());
    }

    public Optional<CSIDriver> findDriver(String name) {
        return drivers.find(ObjectKey.clusterScoped(name));
    }

    public static VolumeProof.Driver describe(CSIDriver driver) {
        return VolumeProof.Driver.of(
                driver.getMetadata(),
                driver.getSpec() == null ? null : driver.getSpec().getAttachRequired());
    }

    /** The name by which a Node's status lists the volume, if it is a CSI volume. */
    public static Stream<String> csiName(PersistentVolume volume) {
        return Stream.ofNullable(volume.getSpec().getCsi())
                .map(csi -> new CsiVolumeId(csi.getDriver(), csi.getVolumeHandle()).uniqueName());
    }
}
