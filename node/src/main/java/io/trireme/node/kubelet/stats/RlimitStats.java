package io.trireme.node.kubelet.stats;

import java.time.Instant;

/** The kernel's limit of process ids, and how many are in use. Threads count. */
public record RlimitStats(Instant time, long maxPid, long runningProcesses) {}
