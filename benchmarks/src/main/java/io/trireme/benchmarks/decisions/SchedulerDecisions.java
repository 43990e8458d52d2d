package io.trireme.benchmarks.decisions;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.benchmarks.Machine;
import io.trireme.benchmarks.load.Arguments;
import io.trireme.benchmarks.load.BadArgumentException;
import io.trireme.scheduler.core.Assumption;
import io.trireme.scheduler.core.Outcome;
import io.trireme.scheduler.core.SchedulerCore;
import io.trireme.scheduler.framework.ClusterEvent;
import io.trireme.scheduler.framework.PluginRegistry;
import io.trireme.scheduler.framework.Profile;
import io.trireme.scheduler.framework.SchedulerPolicy;
import io.trireme.scheduler.plugins.DefaultPlugins;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;

/** Measures how many pods one thread queues, decides and sees bound per second. */
public final class SchedulerDecisions {
    private static final int PODS = 5_000;
    private static final int WARMUP_ROUNDS = 3;
    private static final double GROWTH_MAX = 3;

    /** The cost of one pod. */
    private record Cost(double wallNanos, double cpuNanos) {}

    private SchedulerDecisions() {}

    public static void main(String[] args) throws IOException, InterruptedException {
        var arguments = Arguments.parse(args, Map.of("nodes", "5000", "rounds", "5"));
        List<Node> nodes =
                IntStream.range(0, arguments.count("nodes"))
                        .mapToObj(DecisionWorkload::node)
                        .toList();
        if (nodes.size() < 10 * DecisionWorkload.REPLICAS) {
            throw new BadArgumentException(
                    "nodes must be at least " + 10 * DecisionWorkload.REPLICAS);
        }
        List<Node> tenth = nodes.subList(0, nodes.size() / 10);
        System.out.println(Machine.describe());
        System.out.printf(
                "| pods | per second on %d nodes | per CPU second | per CPU second on %d nodes | cost ratio | goal |%n|---|---|---|---|---|---|%n",
                nodes.size(), tenth.size());
        boolean allMet = true;
        for (DecisionWorkload workload : DecisionWorkload.values()) {
            List<Pod> pods = IntStream.range(0, PODS).mapToObj(workload::pod).toList();
            Cost large = median(nodes, pods, arguments.count("rounds"));
            Cost small = median(tenth, pods, arguments.count("rounds"));
            double growth = large.cpuNanos / small.cpuNanos;
            boolean met = 1e9 / large.wallNanos >= workload.goal && growth <= GROWTH_MAX;
            allMet &= met;
            System.out.printf(
                    Locale.ROOT,
                    "| %s | %,.0f | %,.0f | %,.0f | %.1f | %,d and ratio 3: %s |%n",
                    workload.label,
                    1e9 / large.wallNanos,
                    1e9 / large.cpuNanos,
                    1e9 / small.cpuNanos,
                    growth,
                    workload.goal,
                    met ? "met" : "missed");
        }
        System.exit(allMet ? 0 : 1);
    }

    private static Cost median(List<Node> nodes, List<Pod> pods, int rounds)
            throws InterruptedException {
        var costs = new ArrayList<Cost>();
        for (int round = 0; round < WARMUP_ROUNDS + rounds; round++) {
            costs.add(round(nodes, pods));
        }
        List<Cost> measured = costs.subList(WARMUP_ROUNDS, costs.size());
        return new Cost(
                measured.stream().mapToDouble(Cost::wallNanos).sorted().toArray()[rounds / 2],
                measured.stream().mapToDouble(Cost::cpuNanos).sorted().toArray()[rounds / 2]);
    }

    private static Cost round(List<Node> nodes, List<Pod> pods) throws InterruptedException {
        PluginRegistry registry = DefaultPlugins.registry();
        var core =
                new SchedulerCore(
                        SchedulerPolicy.of(registry.defaultProfile(Profile.DEFAULT_NAME)),
                        registry,
                        new OfflineEnvironment());
        nodes.forEach(node -> core.apply(ClusterEvent.added(Node.class, node)));
        pods.forEach(pod -> pod.getSpec().setNodeName(null));
        var threads = ManagementFactory.getThreadMXBean();
        long cpuStart = threads.getCurrentThreadCpuTime();
        long wallStart = System.nanoTime();
        pods.forEach(pod -> core.apply(ClusterEvent.added(Pod.class, pod)));
        for (int i = 0; i < pods.size(); i++) {
            switch (core.scheduleNext().orElseThrow()) {
                case Outcome.Failure failure ->
                        throw new IllegalStateException(
                                failure.pod().key() + ": " + failure.message());
                case Assumption assumption -> confirm(core, assumption);
            }
        }
        return new Cost(
                (double) (System.nanoTime() - wallStart) / pods.size(),
                (double) (threads.getCurrentThreadCpuTime() - cpuStart) / pods.size());
    }

    /** Changes the pod in place, so that copying it is not part of the measurement. */
    private static void confirm(SchedulerCore core, Assumption assumption) {
        Pod pod = assumption.pod().pod();
        core.bound(assumption);
        pod.getSpec().setNodeName(assumption.nodeName());
        core.apply(ClusterEvent.updated(Pod.class, pod, pod));
    }
}
