package io.trireme.benchmarks.node;

import io.trireme.benchmarks.Machine;
import io.trireme.benchmarks.ProcessMemory;
import io.trireme.benchmarks.load.Arguments;
import io.trireme.benchmarks.load.Percentiles;
import io.trireme.chaostests.cluster.RunningCluster;
import io.trireme.client.ApiClient;
import io.trireme.client.http.HttpTransport;
import io.trireme.client.http.HttpTransportConfig;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The time to start a pod and a full node, and the memory and CPU time of an idle node. Needs root.
 */
public final class NodeSpeed {
    private static final int WARM_UP_PODS = 5;
    private static final int IDLE_PODS = 30;
    private static final int FULL_NODE_PODS = 110;
    private static final Duration SETTLE = Duration.ofSeconds(45);

    /** One node and the processes whose cost counts. */
    private record Subject(
            String title,
            String node,
            Supplier<List<ProcessHandle>> processes,
            List<Double> startMillis) {
        Duration cpuTime() {
            return processes.get().stream()
                    .map(process -> process.info().totalCpuDuration().orElseThrow())
                    .reduce(Duration.ZERO, Duration::plus);
        }
    }

    private record Result(Percentiles start, double residentMiB, double cpuPercent) {}

    private NodeSpeed() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        var given =
                Arguments.parse(
                        arguments,
                        Map.of(
                                "pods",
                                "100",
                                "seconds",
                                "60",
                                "kubelet",
                                "kubelet",
                                "kube-proxy",
                                "kube-proxy",
                                "coredns",
                                "coredns"));
        System.out.println("Machine: " + Machine.describe() + "\n");
        List<Result> results;
        boolean fillsFaster;
        try (var cluster =
                        RunningCluster.up(
                                Files.createTempDirectory("trireme-node-"), 1, 2, "containerd");
                var transport =
                        new HttpTransport(
                                HttpTransportConfig.of(
                                        List.of(cluster.balancer()), cluster.adminTls()))) {
            ProcessHandle agent = cluster.process("node-1-agent");
            ProcessHandle stock =
                    StockNode.start(
                            cluster,
                            "node-2",
                            Stream.of("kubelet", "kube-proxy", "coredns")
                                    .map(name -> given.values().get(name))
                                    .toList());
            var pods = new TimedPods(new ApiClient(transport));
            results =
                    measure(
                            List.of(
                                    new Subject(
                                            "Trireme's agent",
                                            "node-1",
                                            () -> List.of(agent),
                                            new ArrayList<>()),
                                    new Subject(
                                            "kubelet, kube-proxy, CoreDNS",
                                            "node-2",
                                            () -> programsOf(stock),
                                            new ArrayList<>())),
                            pods,
                            given);
            double ours = pods.fill("node-1", FULL_NODE_PODS);
            double theirs = pods.fill("node-2", FULL_NODE_PODS);
            System.out.printf(
                    Locale.ROOT,
                    "%d pods at once, until all are Running: %.1f s with Trireme's agent, %.1f s with the kubelet%n",
                    FULL_NODE_PODS,
                    ours,
                    theirs);
            fillsFaster = ours <= theirs;
        }
        Result ours = results.getFirst();
        boolean met =
                ours.start().p99() < Math.min(1000, results.getLast().start().p99())
                        && ours.residentMiB() < 150
                        && ours.cpuPercent() < 2
                        && fillsFaster;
        System.exit(met ? 0 : 1);
    }

    private static List<ProcessHandle> programsOf(ProcessHandle nsenter) {
        var programs = nsenter.children().flatMap(ProcessHandle::children).toList();
        if (programs.size() != 3) {
            throw new IllegalStateException(
                    "of kubelet, kube-proxy and CoreDNS only these run: "
                            + programs.stream().map(ProcessHandle::info).toList());
        }
        return programs;
    }

    private static List<Result> measure(List<Subject> subjects, TimedPods pods, Arguments given)
            throws IOException, InterruptedException {
        for (int i = -WARM_UP_PODS; i < given.count("pods"); i++) {
            for (var subject : subjects) {
                double millis = pods.startAndDelete(subject.node());
                if (i >= 0) {
                    subject.startMillis().add(millis);
                }
            }
        }
        String load = Machine.load();
        for (int i = 0; i < IDLE_PODS; i++) {
            for (var subject : subjects) {
                var _ = pods.start(subject.node());
            }
        }
        Thread.sleep(SETTLE);
        List<Duration> before = subjects.stream().map(Subject::cpuTime).toList();
        var idle = Duration.ofSeconds(given.count("seconds"));
        Thread.sleep(idle);
        System.out.println(
                "| node | created to Running, p50 | p99 | resident with 30 pods | idle CPU |\n|---|---|---|---|---|");
        var results = new ArrayList<Result>();
        for (var subject : subjects) {
            double percent =
                    100.0
                            * subject.cpuTime().minus(before.get(results.size())).toMillis()
                            / idle.toMillis();
            var result =
                    new Result(
                            Percentiles.of(subject.startMillis(), Double::doubleValue),
                            ProcessMemory.residentMiB(subject.processes().get()),
                            percent);
            System.out.printf(
                    Locale.ROOT,
                    "| %s | %.0f ms | %.0f ms | %.0f MiB | %.1f %% |%n",
                    subject.title(),
                    result.start().p50(),
                    result.start().p99(),
                    result.residentMiB(),
                    percent);
            results.add(result);
        }
        System.out.println("\nLoad while pods started: " + load);
        return results;
    }
}
