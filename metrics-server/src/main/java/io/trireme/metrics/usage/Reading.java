package io.trireme.metrics.usage;

/**
 * The counters of a node or container at one time. Times are the kubelet's, in milliseconds since
 * the epoch.
 *
 * @param startMillis of the container; 0 if it is unknown
 */
record Reading(long startMillis, long timeMillis, double cpuSeconds, long memoryBytes) {}
