package io.trireme.benchmarks.soak;

import io.trireme.benchmarks.Machine;
import io.trireme.benchmarks.ProcessMemory;
import io.trireme.benchmarks.load.Arguments;
import io.trireme.chaostests.cluster.RunningCluster;
import io.trireme.chaostests.cluster.RunningCommand;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Samples servers and agents between rounds of {@link Churn}. The exit code is 1 unless each series
 * holds.
 */
public final class Soak {
    private static final int MACHINES = 3;
    private static final Duration DU_LIMIT = Duration.ofMinutes(1);

    /** The limits of a server's directories with the default settings, in MiB. */
    private static final Map<String, Integer> DIRECTORY_LIMITS =
            Map.of("data", 3 * 2048, "audit", 5 * 50, "backups", 4096);

    /** What a server may need beside its heap, according to docs/reference/limits.md. */
    private static final int BESIDE_HEAP_MIB = 500;

    private static final Pattern HEAP_MAX = Pattern.compile("-Xmx(\\d+)([mMgG])");

    private final RunningCluster cluster;
    private final Map<String, Series> series = new TreeMap<>();

    /** A process that was restarted has no samples of its own, so the first one is kept. */
    private final Map<String, ProcessHandle> processes = new TreeMap<>();

    private Soak(RunningCluster cluster) throws IOException {
        this.cluster = cluster;
        for (int machine = 1; machine <= MACHINES; machine++) {
            for (String name : List.of("server-" + machine, "node-" + machine + "-agent")) {
                processes.put(name, cluster.process(name));
            }
        }
    }

    public static void main(String[] arguments) throws IOException, InterruptedException {
        var given =
                Arguments.parse(arguments, Map.of("minutes", "120", "pods", "12", "pause", "15"));
        var length = Duration.ofMinutes(given.count("minutes"));
        var pause = Duration.ofSeconds(given.countOrNone("pause"));
        int pods = given.count("pods");
        System.out.println("Machine: " + Machine.describe());
        Path root = Files.createTempDirectory(given.folder(), "soak-");
        boolean holds;
        try (var cluster = RunningCluster.up(root, MACHINES, MACHINES, "containerd")) {
            holds = new Soak(cluster).run(new Churn(cluster, pods), length, pause);
        }
        System.exit(holds ? 0 : 1);
    }

    private boolean run(Churn churn, Duration length, Duration pause)
            throws IOException, InterruptedException {
        long end = System.nanoTime() + length.toNanos();
        for (int round = 1; round <= Series.QUARTERS || System.nanoTime() - end < 0; round++) {
            churn.round();
            Thread.sleep(pause);
            for (var process : processes.entrySet()) {
                sample(process.getKey(), process.getValue().pid());
            }
            System.out.println(churn.pods() + " pods, load " + Machine.load());
            if (round % 20 == 0) {
                printTable();
            }
        }
        printTable();
        return series.values().stream().allMatch(Series::holds);
    }

    private void printTable() {
        System.out.println("\n" + Series.HEADER);
        series.values().forEach(one -> System.out.println(one.row()));
    }

    private void sample(String name, long pid) throws IOException, InterruptedException {
        boolean server = name.startsWith("server-");
        var none = OptionalDouble.empty();
        add(
                name,
                "resident MiB",
                ProcessMemory.of(pid).rssMiB(),
                server ? OptionalDouble.of(heapMaxMiB(pid) + BESIDE_HEAP_MIB) : none);
        add(name, "threads", entries("/proc/" + pid + "/task"), none);
        add(name, "descriptors", entries("/proc/" + pid + "/fd"), none);
        Path directory = cluster.folder().resolve(name.replace("-agent", ""));
        try (var parts = Files.list(directory)) {
            for (Path part : parts.filter(Files::isDirectory).toList()) {
                Integer limit = DIRECTORY_LIMITS.get(part.getFileName().toString());
                add(
                        name,
                        "MiB in " + part.getFileName(),
                        diskMiB(part),
                        limit == null ? none : OptionalDouble.of(limit));
            }
        }
    }

    private void add(String process, String quantity, double value, OptionalDouble limit) {
        series.computeIfAbsent(process + " " + quantity, _ -> new Series(process, quantity, limit))
                .add(value);
    }

    private static double heapMaxMiB(long pid) throws IOException {
        var option = HEAP_MAX.matcher(Files.readString(Path.of("/proc/" + pid + "/cmdline")));
        if (!option.find()) {
            throw new IOException("process " + pid + " has no -Xmx in MiB or GiB");
        }
        return Double.parseDouble(option.group(1))
                * (option.group(2).equalsIgnoreCase("g") ? 1024 : 1);
    }

    private static double entries(String directory) throws IOException {
        try (var all = Files.list(Path.of(directory))) {
            return (double) all.count();
        }
    }

    /** Counts hard links once. du fails for a file that vanishes, and still prints the sum. */
    private static double diskMiB(Path directory) throws IOException, InterruptedException {
        try (var du = RunningCommand.start(List.of("du", "-sxk", "" + directory), Map.of(), "")) {
            return Long.parseLong(du.await(DU_LIMIT).out().split("\t", 2)[0]) / 1024.0;
        }
    }
}
