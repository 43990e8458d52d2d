package io.trireme.node.kubelet.stats;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Volume;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The places of a pod's files on the node. */
public interface PodDirectories {
    /** The directory that has one subdirectory of logs per container. */
    Path logs(Pod pod);

    /** The directory of {@code /etc/hosts} and the termination logs, which containers can write. */
    Path files(Pod pod);

    /** The directory of an emptyDir, or of a volume whose contents the kubelet writes. */
    Optional<Path> findVolume(Pod pod, Volume volume);

    /** The last measured usage of the pod's claims and CSI volumes. It does not block. */
    default List<VolumeStats> storageVolumes(Pod pod) {
        return List.of();
    }
}
