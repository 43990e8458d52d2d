package io.trireme.node.kubelet.stats;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The resource usage of the whole machine.
 *
 * @param systemContainers holds {@link #PODS}, the cgroup of all pods, once it exists
 * @param memory its available bytes are the eviction signal {@code memory.available}
 * @param fs the file system of the kubelet's root directory
 * @param imageFs the file system of the runtime's images and writable layers; its used bytes and
 *     inodes are those of the images
 */
public record NodeStats(
        String nodeName,
        Instant startTime,
        List<ContainerStats> systemContainers,
        CpuStats cpu,
        MemoryStats memory,
        Optional<NetworkStats> network,
        Optional<FsStats> fs,
        Optional<FsStats> imageFs,
        Optional<RlimitStats> rlimit) {
    public static final String PODS = "pods";

    public NodeStats {
        systemContainers = List.copyOf(systemContainers);
    }
}
