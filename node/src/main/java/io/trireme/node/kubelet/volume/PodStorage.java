package io.trireme.node.kubelet.volume;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Volume;
import io.trireme.node.NodeContext;
import io.trireme.node.kubelet.stats.VolumeStats;
import io.trireme.node.task.Tasks;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The storage volumes of one pod. */
final class PodStorage {
    private final Pod pod;

    /** By the pod's volume names. Volumes that name the same claim share one. */
    private final Map<String, StorageVolume> byName = new LinkedHashMap<>();

    PodStorage(
            Pod pod,
            PodDirectory directory,
            NodeContext context,
            NodeStorage storage,
            Duration refreshPeriod) {
        this.pod = pod;
        var groups = new LinkedHashMap<String, List<Volume>>();
        for (Volume volume : pod.getSpec().getVolumes()) {
            if (VolumeKind.of(volume) == VolumeKind.STORAGE) {
                String key = BoundClaim.findName(pod, volume).orElse("inline/" + volume.getName());
                groups.computeIfAbsent(key, _ -> new ArrayList<>()).add(volume);
            }
        }
        for (List<Volume> group : groups.values()) {
            var use =
                    new PodVolume(
                            pod,
                            directory,
                            group.stream().allMatch(PodStorage::isReadOnly),
                            context);
            var shared = new StorageVolume(use, group, storage, refreshPeriod);
            group.forEach(volume -> byName.put(volume.getName(), shared));
        }
    }

    static boolean isReadOnly(Volume volume) {
        if (volume.getPersistentVolumeClaim() != null) {
            return Boolean.TRUE.equals(volume.getPersistentVolumeClaim().getReadOnly());
        } else if (volume.getCsi() != null) {
            return Boolean.TRUE.equals(volume.getCsi().getReadOnly());
        }
        return volume.getNfs() != null && Boolean.TRUE.equals(volume.getNfs().getReadOnly());
    }

    void start(Tasks tasks, Runnable mounted) {
        all().forEach(volume -> volume.start(tasks, mounted));
    }

    List<String> unmounted() {
        return byName.keySet().stream().filter(name -> findPath(name).isEmpty()).toList();
    }

    Optional<Path> findPath(String volume) {
        return Optional.ofNullable(byName.get(volume)).flatMap(StorageVolume::findPath);
    }

    List<VolumeStats> stats() {
        var stats = new ArrayList<VolumeStats>();
        for (Volume volume : pod.getSpec().getVolumes()) {
            Optional.ofNullable(byName.get(volume.getName()))
                    .flatMap(StorageVolume::findUsage)
                    .ifPresent(
                            usage ->
                                    stats.add(
                                            new VolumeStats(
                                                    volume.getName(),
                                                    BoundClaim.findName(pod, volume),
                                                    usage)));
        }
        return stats;
    }

    void retryNow() {
        all().forEach(StorageVolume::retryNow);
    }

    /** Returns when no thread works on the volumes any more. */
    void stop() throws InterruptedException {
        all().forEach(StorageVolume::cancel);
        for (StorageVolume volume : all()) {
            volume.awaitEnd();
        }
    }

    private List<StorageVolume> all() {
        return byName.values().stream().distinct().toList();
    }
}
