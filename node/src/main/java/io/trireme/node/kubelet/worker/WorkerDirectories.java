package io.trireme.node.kubelet.worker;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Volume;
import io.trireme.node.kubelet.stats.PodDirectories;
import io.trireme.node.kubelet.stats.VolumeStats;
import io.trireme.node.kubelet.volume.VolumePaths;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The places where the workers keep a pod's logs and volumes. */
record WorkerDirectories(WorkerParts parts) implements PodDirectories {
    @Override
    public Path logs(Pod pod) {
        return parts.files().logDirectory(pod);
    }

    @Override
    public Path files(Pod pod) {
        return parts.files().directory(pod);
    }

    @Override
    public Optional<Path> findVolume(Pod pod, Volume volume) {
        return VolumePaths.findOwn(parts.config().rootDirectory().resolve("pods"), pod, volume);
    }

    @Override
    public List<VolumeStats> storageVolumes(Pod pod) {
        return parts.volumes().storageStats(pod.getMetadata().getUid());
    }
}
