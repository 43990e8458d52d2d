package io.trireme.benchmarks.scale;

import io.trireme.benchmarks.Machine;
import io.trireme.benchmarks.Measurement;
import io.trireme.benchmarks.ProcessMemory;
import io.trireme.benchmarks.api.ServerVm;
import io.trireme.benchmarks.controlplane.TriremeControlPlane;
import io.trireme.benchmarks.etcd.StoreClient;
import io.trireme.benchmarks.load.Arguments;
import io.trireme.benchmarks.load.BadArgumentException;
import io.trireme.chaostests.cluster.ClusterState;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;

/** The scale benchmark. Its arguments and method are in benchmarks/README.md. */
public final class ScaleLimit {
    private static final double MIB = 1 << 20;

    private static final Duration LEADER_LIMIT = Duration.ofMinutes(2);

    private final long beganNanos = System.nanoTime();
    private final TriremeControlPlane controlPlane;
    private final HollowNodeProcesses nodes;
    private final ApiClients clients;
    private final Population population;
    private final Timing timing;
    private final List<StepResult> results = new ArrayList<>();

    /**
     * @param settle the pause before the idle CPU time is measured
     * @param idle how long that time is measured
     * @param length of the latency measurement
     * @param limit after which no step begins
     */
    private record Timing(Duration settle, Duration idle, Duration length, Duration limit) {}

    private ScaleLimit(
            TriremeControlPlane controlPlane,
            HollowNodeProcesses nodes,
            ApiClients clients,
            Timing timing) {
        this.controlPlane = controlPlane;
        this.nodes = nodes;
        this.clients = clients;
        this.population = new Population(clients, nodes, this::print);
        this.timing = timing;
    }

    /** Prints Markdown tables, and exits with 1 unless the last step holds. */
    public static void main(String[] arguments)
            throws IOException, InterruptedException, ExecutionException {
        var given =
                Arguments.parse(
                        arguments,
                        Map.of(
                                "nodes", "5000", "pods", "150000", "first", "125", "settle", "10",
                                "seconds", "30", "minutes", "240", "idle", "30", "watches",
                                "agent"));
        boolean agentWatches =
                switch (given.values().get("watches")) {
                    case "agent" -> true;
                    case "pods" -> false;
                    default -> throw new BadArgumentException("watches must be agent or pods");
                };
        var steps =
                Step.plan(
                        given.count("first"), new Step(given.count("nodes"), given.count("pods")));
        var timing =
                new Timing(
                        Duration.ofSeconds(given.countOrNone("settle")),
                        Duration.ofSeconds(given.count("idle")),
                        Duration.ofSeconds(given.count("seconds")),
                        Duration.ofMinutes(given.count("minutes")));
        System.out.println("Machine: " + Machine.describe());
        Step held;
        try (var controlPlane = TriremeControlPlane.start(given.folder(), List.of());
                var nodes = new HollowNodeProcesses(controlPlane, agentWatches);
                var clients = new ApiClients(controlPlane)) {
            held = new ScaleLimit(controlPlane, nodes, clients, timing).run(steps);
        }
        System.exit(held.equals(steps.getLast()) ? 0 : 1);
    }

    /** Returns the largest step that held. */
    private Step run(List<Step> steps)
            throws IOException, InterruptedException, ExecutionException {
        System.out.println(StepResult.HEADER);
        Step held = Step.EMPTY;
        Optional<Step> broken = Optional.empty();
        Optional<String> cost = Optional.empty();
        for (Step step : steps) {
            if (System.nanoTime() - beganNanos > timing.limit().toNanos()) {
                print("the time is up before " + step.describe());
                break;
            }
            Optional<String> stepCost = tryStep(held, step);
            if (stepCost.isEmpty()) {
                broken = Optional.of(step);
                break;
            }
            held = step;
            cost = stepCost;
        }
        System.out.println("\n" + StepResult.HEADER);
        results.forEach(result -> System.out.println(result.row()));
        if (cost.isEmpty()) {
            System.out.println("\nNo step held; try a smaller first=.");
            if (!results.isEmpty()) {
                failOver();
            }
            return held;
        }
        System.out.println("\nThe largest size that held: " + held.describe() + ".\n");
        try {
            if (broken.isPresent()) {
                shrink(broken.get(), held);
            }
            failOver();
        } finally {
            System.out.println("\n" + cost.get());
        }
        return held;
    }

    /** Returns the step's cost table, or nothing if the step does not hold. */
    private Optional<String> tryStep(Step before, Step step) throws InterruptedException {
        try {
            StepResult result = measure(before, step);
            results.add(result);
            System.out.println(result.row());
            if (!result.holds()) {
                return Optional.empty();
            }
            String cost = result.costTable(storeBytes(step));
            System.out.println(cost.indent(8).stripTrailing());
            return Optional.of(cost);
        } catch (IOException | ExecutionException | RuntimeException | AssertionError e) {
            // The cluster's fixture reports a server that has exited with an AssertionError.
            print(step.describe() + " FAILED: " + e);
            return Optional.empty();
        }
    }

    private StepResult measure(Step before, Step step)
            throws IOException, InterruptedException, ExecutionException {
        List<Double> heapBefore = liveHeaps();
        population.addNodes(before, step);
        print(step.nodes() + " nodes have opened their watches");
        Thread.sleep(timing.settle());
        List<Double> heapWithNodes = liveHeaps();
        Duration cpu = controlPlane.cpuTime();
        long start = System.nanoTime();
        population.addPods(before, step);
        double seconds = (System.nanoTime() - start) / 1e9;
        cpu = controlPlane.cpuTime().minus(cpu);

        Thread.sleep(timing.settle());
        Duration servers = controlPlane.cpuTime();
        Duration generator = nodes.cpuTime();
        Thread.sleep(timing.idle());
        double idleCores = idleCores(controlPlane.cpuTime().minus(servers));
        double nodeCores = idleCores(nodes.cpuTime().minus(generator));
        print(
                String.format(
                        Locale.ROOT, "idle cores: servers %.2f, nodes %.2f", idleCores, nodeCores));
        var growth =
                new StepResult.Growth(
                        step.minus(before),
                        seconds,
                        cpu.toNanos() / 1e9,
                        population.scheduledEvents(step));
        var latencies = ApiProbe.measure(controlPlane, clients, step, timing.length());
        print(latencies.describe());
        var resident = new ArrayList<Double>();
        for (ProcessHandle server : controlPlane.processes()) {
            resident.add(ProcessMemory.residentMiB(List.of(server)));
        }
        int notReady = population.nodesNotReady();
        var heaps = new StepResult.Heaps(heapBefore, heapWithNodes, liveHeaps());
        return new StepResult(
                step, growth, idleCores, nodeCores, latencies, resident, heaps, notReady);
    }

    private double idleCores(Duration cpuTime) {
        return (double) cpuTime.toMillis() / timing.idle().toMillis();
    }

    /** A full collection can cost a server its leadership, so this waits for leaders afterwards. */
    private List<Double> liveHeaps() throws IOException, InterruptedException {
        var mebibytes = new ArrayList<Double>();
        for (ProcessHandle server : controlPlane.processes()) {
            try (var vm = ServerVm.of(server)) {
                mebibytes.add(vm.liveHeapBytes() / MIB);
            }
        }
        controlPlane.cluster().awaitStatus(ClusterState::led, LEADER_LIMIT);
        return mebibytes;
    }

    private StepResult.StoreBytes storeBytes(Step step) throws IOException {
        try (var store = new StoreClient(controlPlane.pki(), controlPlane.storePorts())) {
            return new StepResult.StoreBytes(
                    store.meanBytes("/registry/core/nodes/")
                            + store.meanBytes(
                                    "/registry/coordination.k8s.io/leases/kube-node-lease/"),
                    store.meanBytes("/registry/core/pods/" + Population.namespace(step) + "/app-"));
        }
    }

    private void shrink(Step broken, Step held)
            throws IOException, InterruptedException, ExecutionException {
        print("going back to " + held.describe());
        nodes.stopFrom(held.nodes());
        // Starts any server that the broken step has ended, and waits until all are ready.
        controlPlane.cluster().restart();
        population.remove(held, broken);
        Thread.sleep(timing.settle());
    }

    private void failOver() throws IOException, InterruptedException {
        List<Measurement> losses = LeaderLoss.measure(controlPlane.cluster(), System.out);
        System.out.println("\n" + Measurement.HEADER);
        losses.forEach(loss -> System.out.println(loss.row()));
    }

    private void print(String text) {
        System.out.printf(
                Locale.ROOT,
                "%5d s  %s%n",
                Duration.ofNanos(System.nanoTime() - beganNanos).toSeconds(),
                text);
    }
}
