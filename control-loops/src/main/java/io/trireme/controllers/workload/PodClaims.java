package io.trireme.controllers.workload;

import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Volume;
import io.trireme.client.ObjectKey;

import java.util.List;
import java.util.Optional;

/**
 * The PersistentVolumeClaims that pods use: those they name, and their own of ephemeral volumes.
 */
public final class PodClaims {
    private PodClaims() {}

    /** All of a pod's claims, in the order of its volumes. */
    public static List<ObjectKey> of(Pod pod) {
        List<Volume> volumes = volumes(pod);
        for (Volume one : volumes) {
            // The scheduler asks for every pod, and most have no claim.
            if (one.getPersistentVolumeClaim() != null || one.getEphemeral() != null) {
                return volumes.stream().flatMap(volume -> claim(pod, volume).stream()).toList();
            }
        }
        return List.of();
    }

    /** The volumes of a pod. */
    public static List<Volume> volumes(Pod pod) {
        return pod.getSpec() == null || pod.getSpec().getVolumes() == null
                ? List.of()
                : pod.getSpec().getVolumes();
    }

    /** The claim behind a volume of a pod, if it has one. */
    public static Optional<ObjectKey> claim(Pod pod, Volume volume) {
        String namespace = pod.getMetadata().getNamespace();
        if (volume.getPersistentVolumeClaim() != null) {
            return Optional.of(
                    new ObjectKey(namespace, volume.getPersistentVolumeClaim().getClaimName()));
        }
        return volume.getEphemeral() == null
                ? Optional.empty()
                : Optional.of(
                        new ObjectKey(
                                namespace, pod.getMetadata().getName() + "-" + volume.getName()));
    }

    /** Whether a claim is one of a pod's own, and not another one of the same name. */
    public static boolean isOwn(Pod pod, PersistentVolumeClaim claim) {
        return Owners.isControlledBy(claim, pod);
    }
}
