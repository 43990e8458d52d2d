package io.trireme.node.kubelet.stats;

import java.util.List;
import java.util.OptionalLong;

/** The settings and counters of a cgroup that only {@code /metrics/cadvisor} reports. */
public record CgroupDetails(
        Cpu cpu, long swapBytes, long oomKills, long threads, List<DeviceIo> devices) {
    public CgroupDetails {
        devices = List.copyOf(devices);
    }

    /**
     * The CPU controller's settings and counters.
     *
     * @param quotaMicros per period; empty without a limit
     */
    public record Cpu(
            long userNanos,
            long systemNanos,
            long shares,
            long periodMicros,
            OptionalLong quotaMicros,
            Throttling throttling) {}

    /** How often and how long a CPU limit stopped the cgroup. */
    public record Throttling(long periods, long throttledPeriods, long throttledNanos) {}

    /**
     * The I/O on one block device.
     *
     * @param device such as {@code /dev/sda}, or major and minor number if it has no name
     */
    public record DeviceIo(
            String device, long reads, long writes, long readBytes, long writtenBytes) {}
}
