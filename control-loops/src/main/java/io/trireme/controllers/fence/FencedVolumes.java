package io.trireme.controllers.fence;

import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.api.volume.CsiVolumeId;
import io.trireme.client.ObjectKey;
import io.trireme.client.informer.Informer;
import io.trireme.controllers.volume.VolumeStates;
import io.trireme.controllers.workload.PodClaims;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The PersistentVolumes of pods, from the controller's caches. */
record FencedVolumes(Informer<PersistentVolumeClaim> claims, Informer<PersistentVolume> volumes) {
    /** The name of a volume of the pod that only one node can mount. */
    static Optional<String> findLocal(Stream<PersistentVolume> ofPod) {
        return ofPod.filter(FencedVolumes::isLocal)
                .map(one -> one.getMetadata().getName())
                .findFirst();
    }

    /** The names by which a Node's status lists the CSI volumes of these pods. */
    Set<String> csiNames(List<Pod> pods) {
        return pods.stream()
                .flatMap(this::of)
                .flatMap(volume -> Stream.ofNullable(volume.getSpec().getCsi()))
                .map(csi -> new CsiVolumeId(csi.getDriver(), csi.getVolumeHandle()).uniqueName())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    Stream<PersistentVolume> of(Pod pod) {
        return PodClaims.of(pod).stream()
                .flatMap(key -> claims.find(key).stream())
                .flatMap(
                        claim ->
                                volumes
                                        .find(ObjectKey.clusterScoped(VolumeStates.volumeOf(claim)))
                                        .stream());
    }

    private static boolean isLocal(PersistentVolume volume) {
        var affinity = volume.getSpec().getNodeAffinity();
        if (affinity == null || affinity.getRequired() == null) {
            return volume.getSpec().getLocal() != null;
        }
        var terms = affinity.getRequired().getNodeSelectorTerms();
        return volume.getSpec().getLocal() != null
                || (terms.size() == 1
                        && terms.getFirst().getMatchExpressions().stream()
                                .anyMatch(
                                        is ->
                                                is.getKey().equals("kubernetes.io/hostname")
                                                        && is.getOperator().equals("In")
                                                        && is.getValues().size() == 1));
    }
}
