package io.trireme.node.kubelet.volume;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Volume;

import java.nio.file.Path;
import java.util.Optional;

/** The directories of volumes, for those who measure them. */
public final class VolumePaths {
    private VolumePaths() {}

    /** The directory of an emptyDir, or of a volume whose contents the kubelet writes. */
    public static Optional<Path> findOwn(Path podsDirectory, Pod pod, Volume volume) {
        var kind = VolumeKind.of(volume);
        if (kind != VolumeKind.EMPTY_DIR && !kind.isProjection()) {
            return Optional.empty();
        }
        var directory = new PodDirectory(podsDirectory, pod.getMetadata().getUid());
        return Optional.of(Path.of(directory.path(PodDirectory.volumes(kind), volume.getName())));
    }
}
