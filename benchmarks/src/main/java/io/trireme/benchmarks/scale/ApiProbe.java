package io.trireme.benchmarks.scale;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.benchmarks.controlplane.MeasuredControlPlane;
import io.trireme.benchmarks.load.LatencyHistogram;
import io.trireme.benchmarks.scheduling.PlainPods;
import io.trireme.client.DeleteOptions;
import io.trireme.client.ObjectKey;
import io.trireme.client.PatchType;

import java.time.Duration;
import java.util.ArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;

/**
 * Measures Kubernetes' SLOs. Ten users start each second, however slow the servers are. Each
 * creates a pod, reads it until it runs, reads a node, patches the pod and deletes it. {@link
 * ListProbe} runs meanwhile.
 */
final class ApiProbe {
    private static final int USERS_PER_SECOND = 10;
    private static final Duration POLL = Duration.ofMillis(500);
    private static final Duration STARTUP_LIMIT = Duration.ofMinutes(1);
    private static final byte[] PATCH =
            "{\"metadata\":{\"labels\":{\"patched\":\"true\"}}}".getBytes(UTF_8);

    private final ApiClients clients;
    private final Step step;
    private final LatencyHistogram mutating = new LatencyHistogram();
    private final LatencyHistogram reads = new LatencyHistogram();
    private final LatencyHistogram startups = new LatencyHistogram();

    private interface Call {
        void run() throws InterruptedException;
    }

    private ApiProbe(ApiClients clients, Step step) {
        this.clients = clients;
        this.step = step;
    }

    /** A user stops at its first failed call, and so do the lists. The first failure is printed. */
    static StepResult.Latencies measure(
            MeasuredControlPlane controlPlane, ApiClients clients, Step step, Duration length)
            throws InterruptedException {
        var probe = new ApiProbe(clients, step);
        var users = new ArrayList<Future<Void>>();
        clients.connect();
        Future<Double> lists;
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            lists = threads.submit(() -> ListProbe.slowest(controlPlane, step, length));
            long start = System.nanoTime();
            for (int i = 0; i < USERS_PER_SECOND * length.toSeconds(); i++) {
                int user = i;
                Thread.sleep(
                        Duration.ofSeconds(user)
                                .dividedBy(USERS_PER_SECOND)
                                .minusNanos(System.nanoTime() - start));
                users.add(
                        threads.submit(() -> {
                            probe.act(user);
                            return null;
                        }));
            }
        }
        var failed =
                Stream.concat(users.stream(), Stream.of(lists))
                        .filter(calls -> calls.state() == Future.State.FAILED)
                        .toList();
        if (!failed.isEmpty()) {
            System.out.println("a call failed: " + failed.getFirst().exceptionNow());
        }
        return new StepResult.Latencies(
                probe.mutating.millis(0.99),
                probe.reads.millis(0.99),
                probe.startups.millis(0.99),
                lists.state() == Future.State.FAILED ? Double.NaN : lists.resultNow(),
                failed.size());
    }

    private void act(int user) throws InterruptedException {
        var pods = clients.resource(user, Pod.class);
        var nodes = clients.resource(user, Node.class);
        var key = new ObjectKey(Population.namespace(step), "probe-" + user);
        Pod pod = PlainPods.of(key.namespace(), key.name(), "probe");
        long created = System.nanoTime();
        time(mutating, () -> pods.create(pod));
        boolean running = false;
        while (!running) {
            if (System.nanoTime() - created > STARTUP_LIMIT.toNanos()) {
                throw new IllegalStateException(key + " is not Running after " + STARTUP_LIMIT);
            }
            Thread.sleep(POLL);
            long asked = System.nanoTime();
            running = pods.require(key).getStatus().getPhase().equals("Running");
            reads.add(System.nanoTime() - asked);
        }
        startups.add(System.nanoTime() - created);
        time(reads, () -> nodes.require("", HollowNodeProcesses.name(user % step.nodes())));
        time(mutating, () -> pods.patch(key, PatchType.MERGE, PATCH));
        time(mutating, () -> pods.delete(key.namespace(), key.name(), DeleteOptions.DEFAULT));
    }

    private static void time(LatencyHistogram latencies, Call call) throws InterruptedException {
        long start = System.nanoTime();
        call.run();
        latencies.add(System.nanoTime() - start);
    }
}
