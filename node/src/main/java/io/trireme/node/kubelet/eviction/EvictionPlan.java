package io.trireme.node.kubelet.eviction;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.api.pod.Amounts;
import io.trireme.api.pod.PodResources;
import io.trireme.api.quantity.Quantity;
import io.trireme.node.kubelet.pod.PodContainer;
import io.trireme.node.kubelet.pod.PodPriority;
import io.trireme.node.kubelet.pod.ResourceLimits;
import io.trireme.node.kubelet.stats.ContainerStats;
import io.trireme.node.kubelet.stats.FsStats;
import io.trireme.node.kubelet.stats.MemoryStats;
import io.trireme.node.kubelet.stats.NodeStats;
import io.trireme.node.kubelet.stats.PodStats;
import io.trireme.node.kubelet.stats.Summary;

import java.math.BigDecimal;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToLongFunction;

/** The pod to evict for a signal, in Kubernetes' order and with its message. */
final class EvictionPlan {
    record Victim(Pod pod, String message) {}

    private final Signal signal;
    private final PressureTracker.Crossing crossing;
    private final Map<String, PodStats> statsByUid = new HashMap<>();
    private final boolean separateImageFs;

    EvictionPlan(PressureTracker.Crossing crossing, Summary summary) {
        this.signal = crossing.threshold().signal();
        this.crossing = crossing;
        this.separateImageFs = hasSeparateImageFs(summary.node());
        summary.pods().forEach(stats -> statsByUid.put(stats.uid(), stats));
    }

    /** The statistics name no device, so file systems of equal size count as one. */
    static boolean hasSeparateImageFs(NodeStats node) {
        return node.imageFs().isPresent()
                && !node.imageFs()
                        .map(FsStats::capacityBytes)
                        .equals(node.fs().map(FsStats::capacityBytes));
    }

    /**
     * Pods that use more than they request go first, then those of the lowest priority, then the
     * one that is furthest above its request. A pod without statistics counts as above it.
     */
    Optional<Victim> findVictim(List<Pod> active) {
        return active.stream()
                .filter(pod -> !PodPriority.isCritical(pod))
                .min(
                        Comparator.comparing((Pod pod) -> signal != Signal.PIDS && excess(pod) <= 0)
                                .thenComparingInt(PodPriority::of)
                                .thenComparing(this::excess, Comparator.reverseOrder()))
                .map(pod -> new Victim(pod, message(pod)));
    }

    private long excess(Pod pod) {
        return findStats(pod)
                .map(stats -> usage(stats) - PodResources.requests(pod).amount(signal.resource))
                .orElse(Long.MAX_VALUE);
    }

    private long usage(PodStats pod) {
        return switch (signal) {
            case MEMORY, PODS_MEMORY -> pod.memory().map(MemoryStats::workingSetBytes).orElse(0L);
            case NODE_FS, IMAGE_FS -> diskUsage(pod, FsStats::usedBytes);
            case NODE_FS_INODES, IMAGE_FS_INODES -> diskUsage(pod, FsStats::inodesUsed);
            case PIDS -> pod.processCount().orElse(0);
        };
    }

    /** A separate image file system holds the writable layers; the node's holds the rest. */
    private long diskUsage(PodStats pod, ToLongFunction<FsStats> unit) {
        long total = pod.ephemeralStorage().stream().mapToLong(unit).sum();
        if (!separateImageFs) {
            return total;
        }
        long layers =
                pod.containers().stream()
                        .flatMap(container -> container.rootfs().stream())
                        .mapToLong(unit)
                        .sum();
        return signal == Signal.IMAGE_FS || signal == Signal.IMAGE_FS_INODES
                ? layers
                : total - layers;
    }

    private String message(Pod pod) {
        var observed = crossing.observed();
        var message =
                new StringBuilder(
                        "The node was low on resource: %s. Threshold quantity: %s, available: %s. "
                                .formatted(
                                        signal.resource,
                                        text(crossing.threshold().level().of(observed.capacity())),
                                        text(observed.available())));
        for (var container : PodContainer.of(pod)) {
            long request =
                    Amounts.of(ResourceLimits.requirements(container.spec()).getRequests())
                            .amount(signal.resource);
            findStats(pod).stream()
                    .flatMap(stats -> stats.containers().stream())
                    .filter(stats ->
                            container.role() != PodContainer.Role.EPHEMERAL
                                    && stats.name().equals(container.name()))
                    .map(this::usage)
                    .filter(used -> used > request)
                    .forEach(used ->
                            message.append(
                                    "Container %s was using %s, request is %s, has larger consumption of %s. "
                                            .formatted(
                                                    container.name(),
                                                    text(used),
                                                    text(request),
                                                    signal.resource)));
        }
        return message.toString();
    }

    private long usage(ContainerStats container) {
        return switch (signal) {
            case MEMORY, PODS_MEMORY ->
                    container.memory().map(MemoryStats::workingSetBytes).orElse(0L);
            case NODE_FS, IMAGE_FS -> StorageLimits.usedBytes(container);
            case NODE_FS_INODES, IMAGE_FS_INODES, PIDS -> 0;
        };
    }

    private Optional<PodStats> findStats(Pod pod) {
        return Optional.ofNullable(statsByUid.get(pod.getMetadata().getUid()));
    }

    static String text(long amount) {
        return new Quantity(BigDecimal.valueOf(amount), Quantity.Format.BINARY_SI).toString();
    }
}
