package io.trireme.node.kubelet.stats;

import static io.trireme.node.kubelet.stats.KernelFile.findNumber;
import static io.trireme.node.kubelet.stats.KernelFile.numbersOf;

import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** Cgroups of version 2, with one hierarchy for all controllers. */
record CgroupV2Reader(Path mount, BlockDevices devices) implements CgroupReader {
    private static final long NANOS_PER_MICRO = 1000;

    @Override
    public Path directory(Path cgroup) {
        return mount.resolve(cgroup);
    }

    @Override
    public Optional<CgroupUsage> findUsage(Path cgroup, Instant now) {
        Path directory = directory(cgroup);
        Long cpuMicros = numbersOf(directory.resolve("cpu.stat")).get("usage_usec");
        OptionalLong usage = findNumber(directory.resolve("memory.current"));
        Map<String, Long> stat = numbersOf(directory.resolve("memory.stat"));
        if (cpuMicros == null || usage.isEmpty() || stat.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(
                new CgroupUsage(
                        now,
                        cpuMicros * NANOS_PER_MICRO,
                        usage.getAsLong(),
                        Math.max(0, usage.getAsLong() - stat.getOrDefault("inactive_file", 0L)),
                        stat.getOrDefault("anon", 0L),
                        stat.getOrDefault("file", 0L),
                        stat.getOrDefault("pgfault", 0L),
                        stat.getOrDefault("pgmajfault", 0L),
                        findNumber(directory.resolve("memory.max"))));
    }

    @Override
    public CgroupDetails details(Path cgroup) {
        Path directory = directory(cgroup);
        return new CgroupDetails(
                cpu(directory),
                findNumber(directory.resolve("memory.swap.current")).orElse(0),
                numbersOf(directory.resolve("memory.events")).getOrDefault("oom_kill", 0L),
                findNumber(directory.resolve("pids.current")).orElse(0),
                KernelFile.find(directory.resolve("io.stat")).stream()
                        .flatMap(file -> file.text().lines())
                        .filter(line -> !line.isBlank())
                        .map(this::io)
                        .toList());
    }

    private static CgroupDetails.Cpu cpu(Path directory) {
        Map<String, Long> stat = numbersOf(directory.resolve("cpu.stat"));
        String[] max =
                KernelFile.words(
                        KernelFile.find(directory.resolve("cpu.max"))
                                .map(KernelFile::text)
                                .orElse("max"));
        long weight = findNumber(directory.resolve("cpu.weight")).orElse(0);
        return new CgroupDetails.Cpu(
                stat.getOrDefault("user_usec", 0L) * NANOS_PER_MICRO,
                stat.getOrDefault("system_usec", 0L) * NANOS_PER_MICRO,
                weight == 0 ? 0 : 2 + (weight - 1) * 262_142 / 9999,
                KernelFile.number(max[max.length - 1]).orElse(0),
                KernelFile.number(max[0]),
                new CgroupDetails.Throttling(
                        stat.getOrDefault("nr_periods", 0L),
                        stat.getOrDefault("nr_throttled", 0L),
                        stat.getOrDefault("throttled_usec", 0L) * NANOS_PER_MICRO));
    }

    /** Reads a line such as {@code 8:0 rbytes=4096 wbytes=0 rios=1 wios=0}. */
    private CgroupDetails.DeviceIo io(String line) {
        var counters = new KernelFile(line.replace(' ', '\n').replace('=', ' ')).numbers();
        return new CgroupDetails.DeviceIo(
                devices.name(KernelFile.words(line)[0]),
                counters.getOrDefault("rios", 0L),
                counters.getOrDefault("wios", 0L),
                counters.getOrDefault("rbytes", 0L),
                counters.getOrDefault("wbytes", 0L));
    }
}
