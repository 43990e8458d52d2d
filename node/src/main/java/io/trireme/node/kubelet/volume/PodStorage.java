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
import java.util.concurrent.ConcurrentSkipListMap;

/** The storage volumes of one pod. */
final class PodStorage {
    private final PodDirectory directory;
    private final NodeContext context;
    private final NodeStorage storage;
    private final Duration refreshPeriod;
    private volatile Pod pod;

    /** By the pod's volume names. Volumes that name the same claim share one. */
    private final Map<String, StorageVolume> byName = new ConcurrentSkipListMap<>();

    PodStorage(
            Pod pod,
            PodDirectory directory,
            NodeContext context,
            NodeStorage storage,
            Duration refreshPeriod) {
        this.pod = pod;
        this.directory = directory;
        this.context = context;
        this.storage = storage;
        this.refreshPeriod = refreshPeriod;
    }

    /**
     * Starts to mount the volumes that are new. An ephemeral container can be the first to use one.
     */
    void startNew(Pod latest, Tasks tasks, Runnable mounted) {
        pod = latest;
        var groups = new LinkedHashMap<String, List<Volume>>();
        for (Volume volume : pod.getSpec().getVolumes()) {
            if (VolumeKind.of(volume) == VolumeKind.STORAGE
                    && !byName.containsKey(volume.getName())) {
                String key = UsedVolumes.sourceOf(pod, volume);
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
            shared.start(tasks, mounted);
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

    List<String> unmounted(Pod latest) {
        return latest.getSpec().getVolumes().stream()
                .filter(volume -> VolumeKind.of(volume) == VolumeKind.STORAGE)
                .map(Volume::getName)
                .sorted()
                .filter(name -> findPath(name).isEmpty())
                .toList();
    }

    Optional<Path> findPath(String volume) {
        return Optional.ofNullable(byName.get(volume)).flatMap(StorageVolume::findPath);
    }

    List<VolumeStats> stats() {
        var stats = new ArrayList<VolumeStats>();
        for (Volume volume : pod.getSpec().getVolumes()) {
            Optional.ofNullable(byName.get(volume.getName()))
                    .flatMap(StorageVolume::findUsage)
                    .ifPresent(usage ->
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

    /** Returns when no thread works on the volumes any more. They then count as new. */
    void stop() throws InterruptedException {
        all().forEach(StorageVolume::cancel);
        for (StorageVolume volume : all()) {
            volume.awaitEnd();
        }
        byName.clear();
    }

    private List<StorageVolume> all() {
        return byName.values().stream().distinct().toList();
    }
}
