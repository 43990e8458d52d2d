package io.trireme.benchmarks.api;

import io.trireme.benchmarks.Machine;
import io.trireme.benchmarks.controlplane.TriremeControlPlane;
import io.trireme.benchmarks.load.Arguments;
import io.trireme.benchmarks.load.ClosedLoop;
import io.trireme.benchmarks.load.Markdown;
import io.trireme.benchmarks.load.PhaseResult;
import io.trireme.chaostests.cluster.RunningCluster;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;

/**
 * One restarted server beside two warm ones. Each server has its own clients, and all are loaded at
 * the same time, so that the machine's speed does not affect the comparison.
 */
public final class ColdServer {
    private static final int CLIENTS = 4;
    private static final Duration WINDOW = Duration.ofSeconds(5);
    private static final String NAMESPACE = "cold";

    private final RunningCluster cluster;
    private final NumberedObjects configMaps = NumberedObjects.configMaps(NAMESPACE);

    private ColdServer(RunningCluster cluster) {
        this.cluster = cluster;
    }

    public static void main(String[] arguments)
            throws IOException, InterruptedException, ExecutionException {
        var given =
                Arguments.parse(arguments, Map.of("warmup", "120", "rest", "90", "windows", "4"));
        var warmUp = Duration.ofSeconds(given.count("warmup"));
        var rest = Duration.ofSeconds(given.countOrNone("rest"));
        int windows = given.count("windows");
        System.out.println("Machine: " + Machine.describe());
        try (var controlPlane = TriremeControlPlane.start(given.folder(), List.of())) {
            try (var connection = HttpConnections.open(controlPlane, 1, Protocol.JSON)) {
                NumberedObjects.createNamespace(connection, NAMESPACE);
            }
            var benchmark = new ColdServer(controlPlane.cluster());
            var _ = benchmark.loadAll(warmUp);
            benchmark.restartAndMeasure(Duration.ZERO, windows);
            if (rest.isPositive()) {
                benchmark.restartAndMeasure(rest, windows);
            }
        }
    }

    /**
     * @param rest the idle time before the load, in which the server can warm up
     */
    private void restartAndMeasure(Duration rest, int windows)
            throws IOException, InterruptedException, ExecutionException {
        List<String> servers = cluster.servers();
        String cold = servers.getLast();
        cluster.kill(cold);
        long start = System.nanoTime();
        cluster.restart();
        System.out.printf(
                "%n%s was ready after %s s, and then rested for %d s.%n%n",
                cold, Markdown.number((System.nanoTime() - start) / 1e9), rest.toSeconds());
        Thread.sleep(rest);
        System.out.println(
                Markdown.header(
                        "load until, s", "server", "creates/s", "median, ms", "p99, ms", "errors"));
        for (int window = 1; window <= windows; window++) {
            List<PhaseResult> results = loadAll(WINDOW);
            for (int i = 0; i < servers.size(); i++) {
                PhaseResult result = results.get(i);
                System.out.println(
                        Markdown.row(
                                Long.toString(window * WINDOW.toSeconds()),
                                servers.get(i).equals(cold) ? "restarted" : "warm",
                                Markdown.number(result.perSecond()),
                                Markdown.number(result.p50Millis()),
                                Markdown.number(result.p99Millis()),
                                Long.toString(result.errors())));
            }
        }
    }

    /** Returns the results in the order of the servers. */
    private List<PhaseResult> loadAll(Duration length)
            throws IOException, InterruptedException, ExecutionException {
        var loads = new ArrayList<Callable<PhaseResult>>();
        for (String server : cluster.servers()) {
            loads.add(() -> load(server, length));
        }
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var results = new ArrayList<PhaseResult>();
            for (var result : threads.invokeAll(loads)) {
                results.add(result.get());
            }
            return results;
        }
    }

    private PhaseResult load(String server, Duration length)
            throws IOException, InterruptedException {
        try (var connections = HttpConnections.open(cluster, server, CLIENTS)) {
            return ClosedLoop.run(CLIENTS, Duration.ZERO, length, configMaps.create(connections));
        }
    }
}
