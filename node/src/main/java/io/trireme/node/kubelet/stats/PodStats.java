package io.trireme.node.kubelet.stats;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The resource usage of a pod.
 *
 * @param containers those that are running
 * @param cpu of the pod's cgroup, as is {@code memory}
 * @param ephemeralStorage the sum of writable layers, logs, the hosts file and the volumes on the
 *     node's disk
 */
public record PodStats(
        String namespace,
        String name,
        String uid,
        Instant startTime,
        List<ContainerStats> containers,
        Optional<CpuStats> cpu,
        Optional<MemoryStats> memory,
        Optional<NetworkStats> network,
        List<VolumeStats> volumes,
        Optional<FsStats> ephemeralStorage,
        OptionalLong processCount) {
    public PodStats {
        containers = List.copyOf(containers);
        volumes = List.copyOf(volumes);
    }
}
