package io.trireme.node.kubelet.eviction;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Volume;
import io.trireme.api.pod.Amounts;
import io.trireme.api.pod.PodResources;
import io.trireme.node.kubelet.pod.PodContainer;
import io.trireme.node.kubelet.pod.PodPriority;
import io.trireme.node.kubelet.pod.ResourceLimits;
import io.trireme.node.kubelet.stats.ContainerStats;
import io.trireme.node.kubelet.stats.FsStats;
import io.trireme.node.kubelet.stats.PodStats;

import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** A pod's limits of {@code ephemeral-storage}, and the {@code sizeLimit} of its emptyDirs. */
final class StorageLimits {
    private static final String RESOURCE = "ephemeral-storage";

    private StorageLimits() {}

    /** Whether the pod's disk usage needs to be measured. */
    static boolean applyTo(Pod pod) {
        return !PodPriority.isCritical(pod)
                && (podLimit(pod) > 0
                        || pod.getSpec().getVolumes().stream()
                                .anyMatch(volume -> sizeLimit(volume) > 0));
    }

    /** Kubernetes' message for the first limit that the pod exceeds. */
    static Optional<String> findExceeded(Pod pod, PodStats stats) {
        for (var volume : pod.getSpec().getVolumes()) {
            long limit = sizeLimit(volume);
            if (limit > 0
                    && stats.volumes().stream()
                            .anyMatch(used ->
                                    used.name().equals(volume.getName())
                                            && used.fs().usedBytes() > limit)) {
                return Optional.of(
                        "Usage of EmptyDir volume \"%s\" exceeds the limit \"%s\". "
                                .formatted(volume.getName(), volume.getEmptyDir().getSizeLimit()));
            }
        }
        long total = podLimit(pod);
        if (total > 0
                && stats.ephemeralStorage().filter(used -> used.usedBytes() > total).isPresent()) {
            return Optional.of(
                    "Pod ephemeral local storage usage exceeds the total limit of containers %s. "
                            .formatted(EvictionPlan.text(total)));
        }
        for (var container : PodContainer.of(pod)) {
            var limits = ResourceLimits.requirements(container.spec()).getLimits();
            long limit = Amounts.of(limits).amount(RESOURCE);
            if (limit > 0
                    && stats.containers().stream()
                            .anyMatch(used ->
                                    used.name().equals(container.name())
                                            && usedBytes(used) > limit)) {
                return Optional.of(
                        "Container %s exceeded its local ephemeral storage limit \"%s\". "
                                .formatted(container.name(), limits.get(RESOURCE)));
            }
        }
        return Optional.empty();
    }

    /** A container's writable layer and logs. */
    static long usedBytes(ContainerStats container) {
        return Stream.concat(container.rootfs().stream(), container.logs().stream())
                .mapToLong(FsStats::usedBytes)
                .sum();
    }

    /** A RuntimeClass's overhead raises a limit, but is none by itself. */
    private static long podLimit(Pod pod) {
        long total = PodResources.limits(pod).amount(RESOURCE);
        return total > Amounts.of(pod.getSpec().getOverhead()).amount(RESOURCE) ? total : 0;
    }

    private static long sizeLimit(Volume volume) {
        var emptyDir = volume.getEmptyDir();
        return emptyDir == null || emptyDir.getSizeLimit() == null
                ? 0
                : Amounts.of(Map.of(RESOURCE, emptyDir.getSizeLimit())).amount(RESOURCE);
    }
}
