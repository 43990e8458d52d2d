package io.trireme.node.kubelet.stats;

import java.time.Instant;
import java.util.OptionalLong;

/**
 * Memory usage.
 *
 * @param availableBytes the limit less the working set; empty without a limit
 * @param workingSetBytes the usage less inactive file pages
 */
public record MemoryStats(
        Instant time,
        OptionalLong availableBytes,
        long usageBytes,
        long workingSetBytes,
        long rssBytes,
        long pageFaults,
        long majorPageFaults) {}
