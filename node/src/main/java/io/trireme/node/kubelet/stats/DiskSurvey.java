package io.trireme.node.kubelet.stats;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Volume;
import io.trireme.node.cri.v1.Cri;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The disk usage of the pods in one summary. */
final class DiskSurvey {
    private final PodDirectories directories;
    private final DirectoryUsage usage;
    private final Optional<FsStats> nodeFs;
    private final Optional<FsStats> imageFs;
    private final Set<Path> visited = new HashSet<>();

    DiskSurvey(
            PodDirectories directories,
            DirectoryUsage usage,
            Optional<FsStats> nodeFs,
            Optional<FsStats> imageFs) {
        this.directories = directories;
        this.usage = usage;
        this.nodeFs = nodeFs;
        this.imageFs = imageFs;
    }

    Optional<FsStats> findRootfs(Cri.ContainerStats container) {
        var layer = container.getWritableLayer();
        return imageFs.filter(_ -> container.hasWritableLayer())
                .map(fs ->
                        fs.withUsage(
                                layer.getUsedBytes().getValue(), layer.getInodesUsed().getValue()));
    }

    Optional<FsStats> findLogs(Pod pod, String container) {
        return find(directories.logs(pod).resolve(container));
    }

    List<VolumeStats> volumes(Pod pod) {
        var volumes = new ArrayList<>(directories.storageVolumes(pod));
        for (Volume volume : pod.getSpec().getVolumes()) {
            findUsage(pod, volume)
                    .map(fs -> new VolumeStats(volume.getName(), Optional.empty(), fs))
                    .ifPresent(volumes::add);
        }
        return volumes;
    }

    /**
     * The sum of the writable layers, all logs, the hosts file and the volumes on the node's disk.
     */
    Optional<FsStats> findEphemeralStorage(Pod pod, List<ContainerStats> containers) {
        var parts = new ArrayList<FsStats>();
        containers.forEach(container -> container.rootfs().ifPresent(parts::add));
        find(directories.logs(pod)).ifPresent(parts::add);
        find(directories.files(pod)).ifPresent(parts::add);
        pod.getSpec().getVolumes().stream()
                .filter(DiskSurvey::isOnNodeDisk)
                .forEach(volume -> findUsage(pod, volume).ifPresent(parts::add));
        return nodeFs.map(fs ->
                fs.withUsage(
                        parts.stream().mapToLong(FsStats::usedBytes).sum(),
                        parts.stream().mapToLong(FsStats::inodesUsed).sum()));
    }

    /** Drops the measurements of directories that no pod has any more. */
    void finish() {
        usage.retain(visited);
    }

    private Optional<FsStats> findUsage(Pod pod, Volume volume) {
        return directories.findVolume(pod, volume).flatMap(this::find);
    }

    private Optional<FsStats> find(Path directory) {
        visited.add(directory);
        return usage.find(directory);
    }

    private static boolean isOnNodeDisk(Volume volume) {
        if (volume.getEmptyDir() == null) {
            return volume.getConfigMap() != null;
        }
        String medium = volume.getEmptyDir().getMedium();
        return medium == null || medium.isEmpty();
    }
}
