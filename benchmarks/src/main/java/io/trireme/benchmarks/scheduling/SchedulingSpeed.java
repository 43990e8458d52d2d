package io.trireme.benchmarks.scheduling;

import io.trireme.benchmarks.Machine;
import io.trireme.benchmarks.controlplane.MeasuredControlPlane;
import io.trireme.benchmarks.controlplane.StockControlPlane;
import io.trireme.benchmarks.controlplane.TriremeControlPlane;
import io.trireme.benchmarks.load.Arguments;
import io.trireme.benchmarks.load.BadArgumentException;
import io.trireme.benchmarks.scheduling.SchedulingClient.Round;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;

/**
 * The time from the first create of {@code pods=} (2,000) pods to the last binding, on {@code
 * nodes=} (1,000) nodes. {@code kubernetes=DIR} measures the etcd, kube-apiserver and
 * kube-scheduler of that directory first, with the same client.
 */
public final class SchedulingSpeed {
    private static final double GOAL_RATIO = 2;

    private SchedulingSpeed() {}

    public static void main(String[] arguments)
            throws IOException, InterruptedException, ExecutionException {
        var given =
                Arguments.parse(
                        arguments,
                        Map.of(
                                "nodes",
                                "1000",
                                "pods",
                                "2000",
                                "warmup",
                                "1",
                                "workloads",
                                "plain,spread,anti_affinity",
                                "kubernetes",
                                ""));
        if (given.count("nodes") < PodWorkload.ZONES) {
            throw new BadArgumentException("nodes must be at least " + PodWorkload.ZONES);
        }
        var workloads = given.some("workloads", PodWorkload.class);
        System.out.println("Machine: " + Machine.describe());
        Map<PodWorkload, Round> stock = Map.of();
        String programs = given.values().get("kubernetes");
        if (!programs.isEmpty()) {
            try (var controlPlane =
                    StockControlPlane.start(Path.of(programs).toAbsolutePath(), given.folder())) {
                controlPlane.startSchedulers();
                stock = measure("Kubernetes", controlPlane, workloads, given);
            }
        }
        Map<PodWorkload, Round> trireme;
        try (var controlPlane =
                TriremeControlPlane.start(given.folder(), SchedulingClient.SETTINGS)) {
            trireme = measure("Trireme", controlPlane, workloads, given);
        }
        System.exit(report(trireme, stock) ? 0 : 1);
    }

    private static Map<PodWorkload, Round> measure(
            String system,
            MeasuredControlPlane controlPlane,
            Set<PodWorkload> workloads,
            Arguments given)
            throws IOException, InterruptedException, ExecutionException {
        var rounds = new EnumMap<PodWorkload, Round>(PodWorkload.class);
        int pods = given.count("pods");
        try (var client = new SchedulingClient(controlPlane, given.count("nodes"))) {
            client.createNodes();
            client.prepare();
            for (int i = 0; i < given.countOrNone("warmup"); i++) {
                print(system + ", warm-up", pods, client.schedule(PodWorkload.PLAIN, pods));
                client.delete(pods);
            }
            for (PodWorkload workload : workloads) {
                rounds.put(workload, client.schedule(workload, pods));
                print(system + ", " + workload.title(), pods, rounds.get(workload));
                client.delete(pods);
            }
        }
        return rounds;
    }

    private static void print(String what, int pods, Round round) {
        System.out.printf(
                Locale.ROOT,
                "%s: %d pods created after %.2f s, bound after %.2f s (%.0f a second), CPU time %.1f s%s%n",
                what,
                pods,
                seconds(round.created()),
                seconds(round.bound()),
                pods / seconds(round.bound()),
                seconds(round.cpu()),
                round.satisfied() ? "" : "; CONSTRAINT VIOLATED");
    }

    /** Prints the table, and returns whether every goal is met. */
    private static boolean report(Map<PodWorkload, Round> trireme, Map<PodWorkload, Round> stock) {
        System.out.println(
                "\n| workload | Trireme | CPU time | Kubernetes | CPU time | times as fast | goal | met |");
        System.out.println("|---|---|---|---|---|---|---|---|");
        boolean allMet = true;
        for (var entry : trireme.entrySet()) {
            Round ours = entry.getValue();
            Round theirs = stock.get(entry.getKey());
            boolean met = ours.satisfied();
            String comparison = "- | - | - | -";
            if (theirs != null) {
                double ratio = seconds(theirs.bound()) / seconds(ours.bound());
                met &= ratio >= GOAL_RATIO;
                comparison =
                        String.format(
                                Locale.ROOT, "%s | %.2f | %.0f", cells(theirs), ratio, GOAL_RATIO);
            }
            System.out.printf(
                    "| %s | %s | %s | %s |%n",
                    entry.getKey().title(), cells(ours), comparison, met ? "yes" : "**no**");
            allMet &= met;
        }
        return allMet;
    }

    private static String cells(Round round) {
        return String.format(
                Locale.ROOT, "%.2f s | %.1f s", seconds(round.bound()), seconds(round.cpu()));
    }

    private static double seconds(Duration duration) {
        return duration.toNanos() / 1e9;
    }
}
