package io.trireme.node.kubelet.stats;

import static io.trireme.node.kubelet.stats.KernelFile.findNumber;
import static io.trireme.node.kubelet.stats.KernelFile.numbersOf;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/** Cgroups of version 1, with one hierarchy per controller. */
record CgroupV1Reader(Path mount, BlockDevices devices) implements CgroupReader {
    /** Without a limit, the kernel reports the largest multiple of its page size. */
    private static final long UNLIMITED_BYTES = 1L << 62;

    @Override
    public Path directory(Path cgroup) {
        return mount.resolve("memory").resolve(cgroup);
    }

    /** A file's name begins with that of its controller. */
    private Path file(Path cgroup, String name) {
        return mount.resolve(name.substring(0, name.indexOf('.'))).resolve(cgroup).resolve(name);
    }

    @Override
    public Optional<CgroupUsage> findUsage(Path cgroup, Instant now) {
        OptionalLong cpu = findNumber(file(cgroup, "cpuacct.usage"));
        OptionalLong usage = findNumber(file(cgroup, "memory.usage_in_bytes"));
        Map<String, Long> stat = numbersOf(file(cgroup, "memory.stat"));
        if (cpu.isEmpty() || usage.isEmpty() || stat.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(
                new CgroupUsage(
                        now,
                        cpu.getAsLong(),
                        usage.getAsLong(),
                        Math.max(
                                0,
                                usage.getAsLong() - stat.getOrDefault("total_inactive_file", 0L)),
                        stat.getOrDefault("total_rss", 0L),
                        stat.getOrDefault("total_cache", 0L),
                        stat.getOrDefault("total_pgfault", 0L),
                        stat.getOrDefault("total_pgmajfault", 0L),
                        findNumber(file(cgroup, "memory.limit_in_bytes")).stream()
                                .filter(limit -> limit < UNLIMITED_BYTES)
                                .findAny()));
    }

    @Override
    public CgroupDetails details(Path cgroup) {
        Map<String, Long> times = numbersOf(file(cgroup, "cpuacct.stat"));
        Map<String, Long> throttling = numbersOf(file(cgroup, "cpu.stat"));
        return new CgroupDetails(
                new CgroupDetails.Cpu(
                        times.getOrDefault("user", 0L) * ProcReader.NANOS_PER_TICK,
                        times.getOrDefault("system", 0L) * ProcReader.NANOS_PER_TICK,
                        findNumber(file(cgroup, "cpu.shares")).orElse(0),
                        findNumber(file(cgroup, "cpu.cfs_period_us")).orElse(0),
                        findNumber(file(cgroup, "cpu.cfs_quota_us")).stream()
                                .filter(quota -> quota > 0)
                                .findAny(),
                        new CgroupDetails.Throttling(
                                throttling.getOrDefault("nr_periods", 0L),
                                throttling.getOrDefault("nr_throttled", 0L),
                                throttling.getOrDefault("throttled_time", 0L))),
                numbersOf(file(cgroup, "memory.stat")).getOrDefault("total_swap", 0L),
                numbersOf(file(cgroup, "memory.oom_control")).getOrDefault("oom_kill", 0L),
                findNumber(file(cgroup, "pids.current")).orElse(0),
                io(cgroup));
    }

    private List<CgroupDetails.DeviceIo> io(Path cgroup) {
        var calls = byDevice(file(cgroup, "blkio.throttle.io_serviced_recursive"));
        var bytes = byDevice(file(cgroup, "blkio.throttle.io_service_bytes_recursive"));
        return calls.keySet().stream()
                .filter(bytes::containsKey)
                .map(device ->
                        new CgroupDetails.DeviceIo(
                                devices.name(device),
                                calls.get(device).getOrDefault("Read", 0L),
                                calls.get(device).getOrDefault("Write", 0L),
                                bytes.get(device).getOrDefault("Read", 0L),
                                bytes.get(device).getOrDefault("Write", 0L)))
                .toList();
    }

    /** Reads lines such as {@code 8:0 Read 4096}. */
    private static Map<String, Map<String, Long>> byDevice(Path file) {
        var byDevice = new TreeMap<String, Map<String, Long>>();
        KernelFile.find(file).stream()
                .flatMap(found -> found.text().lines())
                .map(KernelFile::words)
                .filter(words -> words.length == 3)
                .forEach(words ->
                        byDevice.computeIfAbsent(words[0], _ -> new TreeMap<>())
                                .put(words[1], KernelFile.number(words[2]).orElse(0)));
        return byDevice;
    }
}
