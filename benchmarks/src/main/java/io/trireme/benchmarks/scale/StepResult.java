package io.trireme.benchmarks.scale;

import io.trireme.benchmarks.load.Markdown;
import io.trireme.benchmarks.load.Medians;

import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The measurements of one step.
 *
 * @param idleCores the CPU use of all servers together while only the nodes call them
 * @param nodeCores that of the hollow nodes in the same time
 * @param residentMiB of each server
 * @param nodesNotReady at the end of the step
 */
record StepResult(
        Step step,
        Growth growth,
        double idleCores,
        double nodeCores,
        Latencies latencies,
        List<Double> residentMiB,
        Heaps heaps,
        int nodesNotReady) {
    private static final double SLO_MILLIS = 1_000;
    private static final double STARTUP_SLO_MILLIS = 5_000;
    private static final double LIST_SLO_MILLIS = 30_000;

    static final String HEADER =
            Markdown.header(
                    "nodes",
                    "pods",
                    "pods started a second",
                    "their Events dropped, %",
                    "mutating p99, ms",
                    "read p99, ms",
                    "pod startup p99, ms",
                    "slowest list, ms",
                    "failed calls",
                    "nodes not ready",
                    "resident, MiB",
                    "live heap, MiB",
                    "idle cores: servers / nodes",
                    "idle CPU a node, ms/s",
                    "holds");

    /**
     * The start of the step's pods.
     *
     * @param added by the step
     * @param seconds until all pods were ready
     * @param cpuSeconds of all servers in that time
     * @param events the number of pods whose binding has an Event
     */
    record Growth(Step added, double seconds, double cpuSeconds, int events) {}

    /** The p99 of successful calls and pod starts, the slowest list, and the failed calls. */
    record Latencies(
            double mutatingMillis,
            double readMillis,
            double startupMillis,
            double listMillis,
            long failed) {
        String describe() {
            return String.format(
                    Locale.ROOT,
                    "p99: mutating %.0f ms, read %.0f ms, pod startup %.0f ms; slowest list %.0f ms; %d failed calls",
                    mutatingMillis,
                    readMillis,
                    startupMillis,
                    listMillis,
                    failed);
        }
    }

    /** Each server's live heap in MiB: before the step, with its nodes, and with its pods too. */
    record Heaps(List<Double> before, List<Double> withNodes, List<Double> withPods) {}

    /** The size of a key and its value in the store. A node has a Node and a Lease. */
    record StoreBytes(double node, double pod) {}

    boolean holds() {
        return latencies.mutatingMillis() <= SLO_MILLIS
                && latencies.readMillis() <= SLO_MILLIS
                && latencies.startupMillis() <= STARTUP_SLO_MILLIS
                && latencies.listMillis() <= LIST_SLO_MILLIS
                && latencies.failed() == 0
                && nodesNotReady == 0;
    }

    String row() {
        return Markdown.row(
                Integer.toString(step.nodes()),
                Integer.toString(step.pods()),
                Markdown.number(growth.added().pods() / growth.seconds()),
                Markdown.number(100 - 100.0 * growth.events() / growth.added().pods()),
                Markdown.number(latencies.mutatingMillis()),
                Markdown.number(latencies.readMillis()),
                Markdown.number(latencies.startupMillis()),
                Markdown.number(latencies.listMillis()),
                Long.toString(latencies.failed()),
                Integer.toString(nodesNotReady),
                each(residentMiB),
                each(heaps.withPods()),
                each(List.of(idleCores, nodeCores)),
                Markdown.number(idleMillisPerNode()),
                holds() ? "yes" : "**no**");
    }

    /** The cost of one more node and one more pod, from what this step added. */
    String costTable(StoreBytes store) {
        Step added = growth.added();
        double podCpuSeconds = growth.cpuSeconds() - idleCores * growth.seconds();
        return String.join(
                "\n",
                Markdown.header(
                        "each",
                        "CPU time of all servers",
                        "heap of a server",
                        "store, without history"),
                Markdown.row(
                        "node",
                        Markdown.number(idleMillisPerNode()) + " ms a second",
                        kibibytesEach(heaps.before(), heaps.withNodes(), added.nodes()),
                        Markdown.number(store.node()) + " bytes"),
                Markdown.row(
                        "pod",
                        Markdown.number(1e3 * podCpuSeconds / added.pods())
                                + " ms until it is ready",
                        kibibytesEach(heaps.withNodes(), heaps.withPods(), added.pods()),
                        Markdown.number(store.pod()) + " bytes"));
    }

    private double idleMillisPerNode() {
        return 1e3 * idleCores / step.nodes();
    }

    /** From the median of the servers' growth. */
    private static String kibibytesEach(List<Double> before, List<Double> after, int count) {
        var servers = IntStream.range(0, before.size()).boxed().toList();
        double mebibytes = Medians.of(servers, server -> after.get(server) - before.get(server));
        return Markdown.number(1024 * mebibytes / count) + " KiB";
    }

    private static String each(List<Double> values) {
        return values.stream().map(Markdown::number).collect(Collectors.joining(" / "));
    }
}
