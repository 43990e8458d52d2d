package io.trireme.node.kubelet.stats;

import java.time.Instant;
import java.util.OptionalLong;

/**
 * The CPU and memory counters of a cgroup and its children.
 *
 * @param cacheBytes page cache
 * @param limitBytes empty without a memory limit
 */
public record CgroupUsage(
        Instant time,
        long cpuNanos,
        long usageBytes,
        long workingSetBytes,
        long rssBytes,
        long cacheBytes,
        long pageFaults,
        long majorPageFaults,
        OptionalLong limitBytes) {
    CgroupUsage withLimit(long bytes) {
        return new CgroupUsage(
                time,
                cpuNanos,
                usageBytes,
                workingSetBytes,
                rssBytes,
                cacheBytes,
                pageFaults,
                majorPageFaults,
                OptionalLong.of(bytes));
    }

    MemoryStats memory() {
        OptionalLong available =
                limitBytes.stream().map(limit -> Math.max(0, limit - workingSetBytes)).findAny();
        return new MemoryStats(
                time,
                available,
                usageBytes,
                workingSetBytes,
                rssBytes,
                pageFaults,
                majorPageFaults);
    }
}
