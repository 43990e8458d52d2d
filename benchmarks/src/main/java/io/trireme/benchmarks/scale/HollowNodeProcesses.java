package io.trireme.benchmarks.scale;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.trireme.benchmarks.controlplane.TriremeControlPlane;
import io.trireme.chaostests.cluster.RunningCommand;
import io.trireme.chaostests.cluster.TriremeScript;
import io.trireme.config.pki.ClusterPki;
import io.trireme.node.hollow.HollowNodeConfig;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/** Processes of {@code trireme hollow-nodes}. Each node has its own certificate and connection. */
final class HollowNodeProcesses implements AutoCloseable {
    private static final int NODES_PER_PROCESS_MAX = 2_000;
    private static final int INDEXES = HollowNodeConfig.INDEX_MAX + 1;
    private static final Duration WATCHES_LIMIT = Duration.ofMinutes(5);
    private static final Duration EXIT_LIMIT = Duration.ofSeconds(30);

    /**
     * Only C2 uses the processor's instructions for TLS, and the AOT cache's profiles would keep
     * the code in C1. Each node's idle selector thread would wake every three seconds.
     */
    private static final String JAVA_OPTIONS =
            "-XX:TieredStopAtLevel=4 -XX:+UnlockDiagnosticVMOptions -XX:-AOTReplayTraining"
                    + " -XX:FreqInlineSize=50 -XX:MaxInlineLevel=4 -XX:InlineSmallCode=500"
                    + " -XX:+UseTransparentHugePages"
                    + " -Djdk.internal.httpclient.selectorTimeout=60000";

    private final TriremeControlPlane controlPlane;
    private final boolean agentWatches;

    /** By the number of the process's first node. */
    private final NavigableMap<Integer, RunningCommand> processes = new TreeMap<>();

    HollowNodeProcesses(TriremeControlPlane controlPlane, boolean agentWatches) {
        this.controlPlane = controlPlane;
        this.agentWatches = agentWatches;
    }

    static String name(int number) {
        return "hollow-" + number;
    }

    /**
     * Splits the nodes from {@code from} to {@code to}, exclusive, evenly into processes. Returns
     * the first node of each process, and then {@code to}. Pod address ranges repeat after 4,096
     * nodes, and a process cannot span that point.
     */
    static List<Integer> planBounds(int from, int to) {
        int count = Math.ceilDiv(to - from, NODES_PER_PROCESS_MAX);
        var bounds = new TreeSet<Integer>();
        for (long i = 0; i <= count; i++) {
            bounds.add(from + (int) (i * (to - from) / count));
        }
        IntStream.range(from, to).filter(node -> node % INDEXES == 0).forEach(bounds::add);
        return List.copyOf(bounds);
    }

    /** Starts nodes. They register some time after this returns. */
    void start(int from, int to) throws IOException {
        var pki = ClusterPki.openOrCreate(controlPlane.pki(), Instant.now());
        for (int node = from; node < to; node++) {
            pki.issueNode(name(node));
        }
        List<Integer> bounds = planBounds(from, to);
        for (int i = 1; i < bounds.size(); i++) {
            startProcess(bounds.get(i - 1), bounds.get(i));
        }
    }

    private void startProcess(int from, int to) throws IOException {
        // Linux may share the cores by session, and each server has its own.
        var command =
                new ArrayList<>(
                        List.of(
                                "setsid",
                                TriremeScript.require().script().toString(),
                                "hollow-nodes"));
        controlPlane.apiServers().forEach(server -> command.add("--server=" + server));
        command.add("--pki-dir=" + controlPlane.pki());
        command.add("--first-index=" + from % INDEXES);
        if (agentWatches) {
            command.add("--agent-watches");
        }
        IntStream.range(from, to).mapToObj(HollowNodeProcesses::name).forEach(command::add);
        // A heap grows by full collections, which stop all nodes of the process.
        int heapMiB = Math.max(1024, 3072 * (to - from) / NODES_PER_PROCESS_MAX);
        var environment =
                Map.of(
                        "TRIREME_NO_BUILD",
                        "1",
                        "TRIREME_HEAP_MAX",
                        "3g",
                        "TRIREME_JAVA_OPTIONS",
                        JAVA_OPTIONS + " -Xms" + heapMiB + "m",
                        "TRIREME_LOG_LEVEL",
                        "INFO",
                        "TRIREME_LOG_FILE",
                        log(from).toString());
        processes.put(from, RunningCommand.start(command, environment, ""));
    }

    /**
     * @throws IllegalStateException if a process has exited
     */
    void requireAlive() throws InterruptedException {
        for (var process : processes.entrySet()) {
            if (!process.getValue().alive()) {
                var result = process.getValue().await(EXIT_LIMIT);
                throw new IllegalStateException(
                        "the process of %s exited with %d: %s%s"
                                .formatted(
                                        name(process.getKey()),
                                        result.exit(),
                                        result.out(),
                                        result.err()));
            }
        }
    }

    private Path log(int from) {
        return controlPlane.cluster().folder().resolve("logs").resolve(name(from) + ".log");
    }

    /** Waits until the registered nodes from this number on have opened their watches. */
    void awaitWatches(int from) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + WATCHES_LIMIT.toNanos();
        for (int first : processes.tailMap(from).keySet()) {
            while (!Files.readString(log(first), ISO_8859_1).contains("hollow nodes started")) {
                requireAlive();
                if (System.nanoTime() - deadline > 0) {
                    throw new IllegalStateException(
                            "the nodes' watches are not open after "
                                    + WATCHES_LIMIT.toSeconds()
                                    + " s");
                }
                Thread.sleep(Duration.ofSeconds(1));
            }
        }
    }

    /** The CPU time that the running processes have used. */
    Duration cpuTime() {
        return processes.values().stream()
                .map(process -> ProcessHandle.of(process.pid()).orElseThrow())
                .map(process -> process.info().totalCpuDuration().orElseThrow())
                .reduce(Duration.ZERO, Duration::plus);
    }

    /** Kills the nodes from this number on, which must be where a {@link #start} began. */
    void stopFrom(int number) throws InterruptedException {
        var stopped = processes.tailMap(number, true);
        stopped.values().forEach(RunningCommand::close);
        for (RunningCommand process : stopped.values()) {
            process.await(EXIT_LIMIT);
        }
        stopped.clear();
    }

    @Override
    public void close() {
        try {
            stopFrom(0);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
