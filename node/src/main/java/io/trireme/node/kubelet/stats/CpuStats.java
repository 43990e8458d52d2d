package io.trireme.node.kubelet.stats;

import java.time.Instant;
import java.util.OptionalLong;

/**
 * CPU usage.
 *
 * @param usageNanoCores the rate since an earlier reading; empty at the first
 * @param usageCoreNanoSeconds the CPU time since the cgroup was created
 */
public record CpuStats(Instant time, OptionalLong usageNanoCores, long usageCoreNanoSeconds) {}
