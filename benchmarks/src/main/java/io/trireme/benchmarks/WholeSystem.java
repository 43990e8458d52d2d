package io.trireme.benchmarks;

import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.trireme.benchmarks.load.Arguments;
import io.trireme.benchmarks.load.BadArgumentException;
import io.trireme.chaos.history.Workload;
import io.trireme.chaostests.cluster.Manifests;
import io.trireme.chaostests.cluster.RunningCluster;
import io.trireme.client.ApiClient;
import io.trireme.client.http.HttpTransport;
import io.trireme.client.http.HttpTransportConfig;

import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;

/**
 * The goals of the whole system, measured on real processes: start, memory, what a killed leader
 * costs, how fast large and many workloads run, and how fast garbage is collected. Arguments:
 * {@code up}, {@code memory}, {@code loss}, {@code crash}, {@code pods}, {@code deployments},
 * {@code job}, {@code garbage}, each optionally with {@code =COUNT} (how often; of the last four,
 * how many); none for all.
 */
public final class WholeSystem {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final Duration POLL = Duration.ofMillis(100);
    private static final Duration IDLE = Duration.ofSeconds(30);
    private static final int SERVERS = 3;
    private static final int NODES = 3;
    private static final int PODS_PER_NODE = 500;
    private static final String IMAGE = "example.test/main:1";
    private static final List<String> PARTS =
            List.of("up", "memory", "loss", "crash", "pods", "deployments", "job", "garbage");

    private final PrintStream out;
    private final List<Measurement> measurements = new ArrayList<>();

    private WholeSystem(PrintStream out) {
        this.out = out;
    }

    /**
     * Measures and prints a table for docs/evidence/benchmarks.md; exit code 1 when a goal is
     * missed.
     */
    public static void main(String[] arguments) throws Exception {
        var counts = new TreeMap<String, Integer>();
        for (String argument : arguments) {
            var words = argument.split("=", 2);
            int count = words.length == 2 ? Arguments.parseCount(words[0], words[1], 0) : 0;
            if (!PARTS.contains(words[0])) {
                throw new BadArgumentException(
                        "unknown benchmark " + words[0] + "; benchmarks/README.md lists them");
            }
            counts.put(words[0], count);
        }
        if (counts.isEmpty()) {
            PARTS.forEach(part -> counts.put(part, 0));
        }
        var system = new WholeSystem(System.out);
        System.out.println("Machine: " + Machine.describe() + "\n");
        for (var entry : counts.entrySet()) {
            system.measure(entry.getKey(), entry.getValue());
        }
        System.out.println("\n" + Measurement.HEADER);
        system.measurements.forEach(measurement -> System.out.println(measurement.row()));
        if (!system.measurements.stream().allMatch(Measurement::met)) {
            System.exit(1);
        }
    }

    private void measure(String what, int count)
            throws IOException, InterruptedException, ExecutionException {
        switch (what) {
            case "up" -> up(count == 0 ? 5 : count);
            case "memory" -> memory();
            case "loss" -> loss(count == 0 ? 5 : count);
            case "crash" -> crash(count == 0 ? 3 : count);
            case "pods" -> pods(count == 0 ? 1_000 : count);
            case "deployments" -> deployments(count == 0 ? 100 : count);
            case "job" -> job(count == 0 ? 1_000 : count);
            case "garbage" -> garbage(count == 0 ? 10_000 : count);
            default -> throw new IllegalArgumentException("unknown benchmark " + what);
        }
    }

    private void up(int times) throws IOException, InterruptedException {
        var seconds = new ArrayList<Double>();
        for (int i = 0; i < times; i++) {
            long start = System.nanoTime();
            try (var _ = RunningCluster.up(SERVERS, NODES)) {
                seconds.add(secondsSince(start));
            }
            out.printf(Locale.ROOT, "up: %.1f s%n", seconds.getLast());
        }
        note(new Measurement("`./trireme up`, 3 servers, until all is ready", "s", 20, seconds));
    }

    /** After half a minute with nothing but the system's own leases and watches. */
    private void memory() throws IOException, InterruptedException {
        try (var cluster = RunningCluster.up(SERVERS, NODES)) {
            pause(IDLE);
            var rss = new ArrayList<Double>();
            var pss = new ArrayList<Double>();
            for (String server : cluster.servers()) {
                var memory = ProcessMemory.of(cluster.process(server).pid());
                rss.add(memory.rssMiB());
                pss.add(memory.pssMiB());
            }
            for (String other : List.of("balancer", "hollow-nodes")) {
                out.println(other + ": " + ProcessMemory.of(cluster.process(other).pid()));
            }
            note(new Measurement("idle server, resident (RSS)", "MiB", 450, rss));
            note(new Measurement("idle server, proportional (PSS)", "MiB", 450, pss));
        }
    }

    private void loss(int kills) throws IOException, InterruptedException {
        try (var cluster = RunningCluster.up(SERVERS, NODES)) {
            LeaderLoss.measure(cluster, kills, out).forEach(this::note);
        }
    }

    /** Kills all servers under load, and starts them at once, as a supervisor would. */
    private void crash(int times) throws IOException, InterruptedException {
        var seconds = new ArrayList<Double>();
        try (var cluster = RunningCluster.up(SERVERS, NODES)) {
            for (int i = 0; i < times; i++) {
                try (var workload = Workload.start(cluster.endpoints(), "default", "crash-" + i)) {
                    pause(IDLE);
                    long fault = System.nanoTime();
                    for (String server : cluster.servers()) {
                        // Without waiting for its exit, which Java notices seconds late.
                        cluster.process(server).destroyForcibly();
                    }
                    cluster.restart();
                    long ready = System.nanoTime();
                    while (workload.acknowledgedSince(ready) == 0
                            && secondsSince(ready) < LIMIT.toSeconds()) {
                        pause(POLL);
                    }
                    seconds.add(workload.longestWriteGap(fault).toNanos() / 1e9);
                }
            }
        }
        note(new Measurement("writes out after `kill -9` of all servers", "s", 15, seconds));
    }

    private void pods(int count) throws IOException, InterruptedException {
        try (var cluster = RunningCluster.up(SERVERS, Math.ceilDiv(count, PODS_PER_NODE))) {
            cluster.kubectl()
                    .runWithInput(Manifests.deployment("many", count, IMAGE, 0), "apply", "-f", "-")
                    .requireSuccess();
            long start = System.nanoTime();
            awaitReady(cluster, count);
            note(
                    new Measurement(
                            count + " pods of one Deployment Running on hollow nodes",
                            "s",
                            60,
                            List.of(secondsSince(start))));
        }
    }

    private void deployments(int count) throws IOException, InterruptedException {
        int nodes = Math.ceilDiv(count * Workloads.PODS_PER_DEPLOYMENT, PODS_PER_NODE);
        try (var cluster = RunningCluster.up(SERVERS, nodes)) {
            Workloads.deployments(cluster, count).forEach(this::note);
        }
    }

    private void job(int completions) throws IOException, InterruptedException {
        try (var cluster = RunningCluster.up(SERVERS, NODES)) {
            Workloads.job(cluster, completions).forEach(this::note);
        }
    }

    private void garbage(int count) throws IOException, InterruptedException, ExecutionException {
        try (var cluster = RunningCluster.up(SERVERS, NODES)) {
            double seconds = GarbageCollection.measure(cluster, count);
            note(
                    new Measurement(
                            count + " dependents of a deleted object gone",
                            "s",
                            30,
                            List.of(seconds)));
        }
    }

    private void awaitReady(RunningCluster cluster, int count)
            throws IOException, InterruptedException {
        var config = HttpTransportConfig.of(List.of(cluster.balancer()), cluster.adminTls());
        long start = System.nanoTime();
        try (var transport = new HttpTransport(config)) {
            var deployments = new ApiClient(transport).resource(Deployment.class);
            int ready = 0;
            while (ready < count) {
                if (secondsSince(start) > LIMIT.toSeconds()) {
                    throw new AssertionError(ready + " of " + count + " pods after " + LIMIT);
                }
                pause(POLL);
                Integer now = deployments.require("default", "many").getStatus().getReadyReplicas();
                ready = now == null ? 0 : now;
            }
        }
    }

    /** Shown at once: a later one that fails must not take this one with it. */
    private void note(Measurement measurement) {
        out.println(measurement.row());
        measurements.add(measurement);
    }

    private static double secondsSince(long startNanos) {
        return (System.nanoTime() - startNanos) / 1e9;
    }

    private static void pause(Duration duration) throws InterruptedException {
        Thread.sleep(duration);
    }
}
