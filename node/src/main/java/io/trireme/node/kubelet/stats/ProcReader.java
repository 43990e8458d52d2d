package io.trireme.node.kubelet.stats;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Pattern;

/** The machine's statistics in {@code /proc}. */
record ProcReader(Path proc) {
    /** The kernel reports CPU time in hundredths of a second on every architecture. */
    static final long NANOS_PER_TICK = 10_000_000;

    /** Their traffic is counted again on another interface, or never leaves the machine. */
    private static final Pattern VIRTUAL_INTERFACE =
            Pattern.compile("lo|(veth|docker|cni|tunl|sit|ip6tnl|trireme).*");

    private KernelFile read(String file) throws IOException {
        return new KernelFile(Files.readString(proc.resolve(file)));
    }

    Instant bootTime() throws IOException {
        return Instant.ofEpochSecond(read("stat").numbers().getOrDefault("btime", 0L));
    }

    long cores() throws IOException {
        return read("cpuinfo").text().lines().filter(line -> line.startsWith("processor")).count();
    }

    long memoryBytes() throws IOException {
        return bytes(read("meminfo").numbers(), "MemTotal:");
    }

    /** The whole machine's usage, counted as a cgroup would. */
    CgroupUsage usage(Instant now) throws IOException {
        // "cpu", user, nice, system, idle, iowait, irq, softirq
        String[] times = KernelFile.words(read("stat").text().lines().findFirst().orElse(""));
        long ticks = 0;
        for (int busy : new int[] {1, 2, 3, 6, 7}) {
            ticks += busy < times.length ? KernelFile.number(times[busy]).orElse(0) : 0;
        }
        var memory = read("meminfo").numbers();
        var faults = KernelFile.numbersOf(proc.resolve("vmstat"));
        long anonymous = bytes(memory, "AnonPages:");
        long cache = bytes(memory, "Cached:") + bytes(memory, "Buffers:");
        return new CgroupUsage(
                now,
                ticks * NANOS_PER_TICK,
                anonymous + cache,
                Math.max(0, anonymous + cache - bytes(memory, "Inactive(file):")),
                anonymous,
                cache,
                faults.getOrDefault("pgfault", 0L),
                faults.getOrDefault("pgmajfault", 0L),
                OptionalLong.empty());
    }

    private static long bytes(Map<String, Long> kibibytes, String name) {
        return kibibytes.getOrDefault(name, 0L) << 10;
    }

    Optional<RlimitStats> findRlimit(Instant now) {
        OptionalLong pidMax = KernelFile.findNumber(proc.resolve("sys/kernel/pid_max"));
        long threadsMax =
                KernelFile.findNumber(proc.resolve("sys/kernel/threads-max"))
                        .orElse(Long.MAX_VALUE);
        // The fourth word is "RUNNABLE/ALL".
        return KernelFile.find(proc.resolve("loadavg"))
                .map(file -> file.text().split("[ /]", -1))
                .filter(words -> words.length > 4 && pidMax.isPresent())
                .map(words ->
                        new RlimitStats(
                                now,
                                Math.min(pidMax.getAsLong(), threadsMax),
                                KernelFile.number(words[4]).orElse(0)));
    }

    /**
     * The traffic in the network namespace of a process.
     *
     * @param process an id, or {@code self}
     */
    Optional<NetworkStats> findNetwork(String process, Instant now) {
        return KernelFile.find(proc.resolve(process).resolve("net/dev"))
                .map(file ->
                        new NetworkStats(
                                now,
                                file.text()
                                        .lines()
                                        .flatMap(line -> findInterface(line).stream())
                                        .toList()));
    }

    private static Optional<NetworkStats.Interface> findInterface(String line) {
        int colon = line.lastIndexOf(':');
        String name = line.substring(0, Math.max(0, colon)).strip();
        long[] counters =
                Arrays.stream(KernelFile.words(line.substring(colon + 1)))
                        .mapToLong(word -> KernelFile.number(word).orElse(0))
                        .toArray();
        if (name.isEmpty() || counters.length < 12 || VIRTUAL_INTERFACE.matcher(name).matches()) {
            return Optional.empty();
        }
        return Optional.of(
                new NetworkStats.Interface(
                        name,
                        new NetworkStats.Counters(
                                counters[0], counters[1], counters[2], counters[3]),
                        new NetworkStats.Counters(
                                counters[8], counters[9], counters[10], counters[11])));
    }
}
