package io.trireme.benchmarks.node;

import io.trireme.benchmarks.Machine;
import io.trireme.benchmarks.Measurement;
import io.trireme.chaostests.cluster.Kubectl;
import io.trireme.chaostests.cluster.Result;
import io.trireme.chaostests.cluster.RunningCluster;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** The suspicions and fencings of three healthy nodes on busy cores. Each runs a fenced pod. */
final class FalseAlarms {
    private static final List<String> NODES = List.of("node-1", "node-2", "node-3");
    private static final Duration LIMIT = Duration.ofMinutes(3);

    private final Kubectl kubectl;

    FalseAlarms(RunningCluster cluster) {
        this.kubectl = cluster.kubectl().inNamespace("default").withLimit(LIMIT);
    }

    /**
     * @param spinners the number of busy threads; 0 relies on the machine's other load
     */
    List<Measurement> count(int minutes, int spinners) throws IOException, InterruptedException {
        kubectl.run("wait", "--for=create", "serviceaccount/default").requireSuccess();
        for (String node : NODES) {
            kubectl.runWithInput(fencedPod(node), "create", "-f", "-").requireSuccess();
        }
        for (String node : NODES) {
            // A peer that has never responded could not be suspected.
            var _ =
                    awaitMetrics(
                            node,
                            text ->
                                    value(text, "probes_total") > 0
                                            && value(text, "unknown_nodes") == 0);
        }
        double kills = kills();
        double suspicions = suspicions();
        keepBusy(minutes, spinners);
        String suffix = " in " + minutes + " min on saturated cores";
        var results =
                List.of(
                        new Measurement(
                                "nodes wrongly suspected" + suffix,
                                "times",
                                1,
                                List.of(suspicions() - suspicions)),
                        new Measurement(
                                "nodes wrongly fenced" + suffix,
                                "times",
                                1,
                                List.of(kills() - kills)));
        results.forEach(result -> System.err.println(result.row()));
        kubectl.run("delete", "pods", "--all").requireSuccess();
        return results;
    }

    /** Without a controller it stays on its node, so each kill shows as a restart. */
    private static String fencedPod(String node) {
        return """
        apiVersion: v1
        kind: Pod
        metadata: {name: %1$s, annotations: {trireme.io/failover: fenced}}
        spec:
          nodeName: %1$s
          terminationGracePeriodSeconds: 0
          containers: [{name: main, image: localhost/trireme/busybox:1, command: [sleep, '31536000']}]
        """
                .formatted(node);
    }

    private static void keepBusy(int minutes, int spinners)
            throws IOException, InterruptedException {
        var threads = new ArrayList<Thread>();
        for (int i = 0; i < spinners; i++) {
            threads.add(Thread.ofPlatform().name("spinner").daemon().start(FalseAlarms::spin));
        }
        try {
            for (int minute = 1; minute <= minutes; minute++) {
                Thread.sleep(Duration.ofMinutes(1));
                System.err.println("minute " + minute + ": load " + Machine.load());
            }
        } finally {
            threads.forEach(Thread::interrupt);
        }
    }

    private static void spin() {
        while (!Thread.currentThread().isInterrupted()) {
            Thread.onSpinWait();
        }
    }

    /** Waits until the pods run, since a kill counts only with the restart. */
    private double kills() throws IOException, InterruptedException {
        double sum = 0;
        for (String node : NODES) {
            String status =
                    await(
                            text -> text.startsWith("true "),
                            "get",
                            "pod/" + node,
                            "--output=jsonpath={.status.containerStatuses[0]['ready','restartCount']}");
            sum += Integer.parseInt(status.substring("true ".length()).strip());
        }
        return sum;
    }

    private double suspicions() throws IOException, InterruptedException {
        double sum = 0;
        for (String node : NODES) {
            sum += value(awaitMetrics(node, _ -> true), "suspicions_total");
        }
        return sum;
    }

    private String awaitMetrics(String node, Predicate<String> wanted)
            throws IOException, InterruptedException {
        return await(wanted, "get", "--raw", "/api/v1/nodes/" + node + "/proxy/metrics");
    }

    /** Repeats a read, because one that fails under load must not cost the whole run. */
    private String await(Predicate<String> wanted, String... arguments)
            throws IOException, InterruptedException {
        long began = System.nanoTime();
        while (true) {
            Result result = kubectl.run(arguments);
            if (result.success() && wanted.test(result.out())) {
                return result.out();
            }
            if (System.nanoTime() - began > LIMIT.toNanos()) {
                throw new IllegalStateException(
                        "not as wanted after " + LIMIT.toMinutes() + " min: " + result.describe());
            }
            Thread.sleep(Duration.ofSeconds(1));
        }
    }

    private static double value(String metrics, String name) {
        String prefix = "trireme_peer_liveness_" + name + " ";
        return metrics.lines()
                .filter(line -> line.startsWith(prefix))
                .mapToDouble(line -> Double.parseDouble(line.substring(prefix.length())))
                .findFirst()
                .orElseThrow();
    }
}
