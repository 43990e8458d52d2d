package io.trireme.benchmarks.scale;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.benchmarks.load.LatencyHistogram;
import io.trireme.benchmarks.scheduling.PodWorkload;
import io.trireme.client.DeleteOptions;
import io.trireme.client.ObjectKey;
import io.trireme.client.PatchType;

import java.time.Duration;
import java.util.ArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Measures calls on single objects. Ten users start each second, however slow the servers are. Each
 * creates a pod, waits a second, reads it and a node, patches it and deletes it.
 */
final class ApiProbe {
    private static final int USERS_PER_SECOND = 10;
    private static final Duration POD_LIFE = Duration.ofSeconds(1);
    private static final byte[] PATCH =
            "{\"metadata\":{\"labels\":{\"patched\":\"true\"}}}".getBytes(UTF_8);

    private final ApiClients clients;
    private final Step step;
    private final LatencyHistogram mutating = new LatencyHistogram();
    private final LatencyHistogram reads = new LatencyHistogram();

    private interface Call {
        void run() throws InterruptedException;
    }

    private ApiProbe(ApiClients clients, Step step) {
        this.clients = clients;
        this.step = step;
    }

    /** A user stops at its first failed call. The first failure is printed. */
    static StepResult.Latencies measure(ApiClients clients, Step step, Duration length)
            throws InterruptedException {
        var probe = new ApiProbe(clients, step);
        var users = new ArrayList<Future<Void>>();
        clients.connect();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            long start = System.nanoTime();
            for (int i = 0; i < USERS_PER_SECOND * length.toSeconds(); i++) {
                int user = i;
                Thread.sleep(
                        Duration.ofSeconds(user)
                                .dividedBy(USERS_PER_SECOND)
                                .minusNanos(System.nanoTime() - start));
                users.add(
                        threads.submit(
                                () -> {
                                    probe.act(user);
                                    return null;
                                }));
            }
        }
        var failed = users.stream().filter(user -> user.state() == Future.State.FAILED).toList();
        if (!failed.isEmpty()) {
            System.out.println("a call failed: " + failed.getFirst().exceptionNow());
        }
        return new StepResult.Latencies(
                probe.mutating.millis(0.99), probe.reads.millis(0.99), failed.size());
    }

    private void act(int user) throws InterruptedException {
        var pods = clients.resource(user, Pod.class);
        var nodes = clients.resource(user, Node.class);
        var key = new ObjectKey(Population.namespace(step), "probe-" + user);
        Pod pod = PodWorkload.PLAIN.pod(key.namespace(), key.name(), "probe");
        time(mutating, () -> pods.create(pod));
        Thread.sleep(POD_LIFE);
        time(reads, () -> pods.require(key));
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
