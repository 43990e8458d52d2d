package io.trireme.node.kubelet.stats;

import java.time.Instant;
import java.util.Optional;

/**
 * The resource usage of a running container.
 *
 * @param rootfs its used bytes and inodes are those of the writable layer
 * @param logs its used bytes and inodes are those of the container's log files
 */
public record ContainerStats(
        String name,
        Instant startTime,
        Optional<CpuStats> cpu,
        Optional<MemoryStats> memory,
        Optional<FsStats> rootfs,
        Optional<FsStats> logs) {}
