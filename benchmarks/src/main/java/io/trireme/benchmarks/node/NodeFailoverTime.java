package io.trireme.benchmarks.node;

import io.trireme.benchmarks.Machine;
import io.trireme.benchmarks.Measurement;
import io.trireme.benchmarks.load.Arguments;
import io.trireme.chaos.cluster.Kubectl;
import io.trireme.chaos.cluster.RunningCluster;
import io.trireme.chaos.cluster.TriremeScript;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The time from a node's death until a replacement of its pod responds through the Service, with
 * {@code node-failover: fast}. The exit code is 1 if the goal is missed.
 */
public final class NodeFailoverTime {
    private static final int GOAL_SECONDS = 15;

    /** Ends at the first response of a pod that is not in $1. Requests to a dead node hang. */
    private static final String AWAIT_NEW_POD =
            """
            rm -f /tmp/responses; touch /tmp/responses
            until grep -qvE "$1" /tmp/responses; do
              timeout 1 wget -qO- http://web >>/tmp/responses 2>/dev/null &
              sleep 0.1
            done""";

    private NodeFailoverTime() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        var given = Arguments.parse(arguments, Map.of("rounds", "3"));
        int rounds = given.count("rounds");
        System.out.println("Machine: " + Machine.describe());
        var seconds = new ArrayList<Double>();
        Path root = Files.createTempDirectory(given.folder(), "node-failover-");
        try (var cluster =
                RunningCluster.up(
                        TriremeScript.require(),
                        root,
                        3,
                        3,
                        "containerd",
                        "--set=node-failover=fast")) {
            while (seconds.size() < rounds) {
                seconds.add(round(cluster, "round-" + seconds.size()));
            }
        }
        var result =
                new Measurement("a dead node's pod serves elsewhere", "s", GOAL_SECONDS, seconds);
        System.out.println(Measurement.HEADER + "\n" + result.row());
        System.exit(result.met() ? 0 : 1);
    }

    private static double round(RunningCluster cluster, String namespace)
            throws IOException, InterruptedException {
        Kubectl kubectl = cluster.kubectl().inNamespace(namespace).withLimit(Duration.ofMinutes(2));
        run(kubectl, "create namespace " + namespace);
        run(kubectl, "wait --for=create serviceaccount/default");
        kubectl.runWithInput(
                        Files.readString(Path.of("deploy/examples/web.yaml")), "apply", "-f", "-")
                .requireSuccess();
        run(kubectl, "rollout status deployment/web");
        run(kubectl, "wait --for=condition=Ready pod/client");
        String pods = run(kubectl, "get pods -l app=web -o jsonpath={.items[*].metadata.name}");
        String nodes = run(kubectl, "get pods -l app=web -o jsonpath={.items[*].spec.nodeName}");
        String clientNode = run(kubectl, "get pod client -o jsonpath={.spec.nodeName}");
        String victim =
                Stream.of(nodes.split(" "))
                        .filter(node -> !node.equals(clientNode))
                        .findFirst()
                        .orElseThrow();

        long began = System.nanoTime();
        cluster.kill(victim);
        kubectl.run("exec", "client", "--", "sh", "-c", AWAIT_NEW_POD, "sh", pods.replace(' ', '|'))
                .requireSuccess();
        double seconds = (System.nanoTime() - began) / 1e9;

        run(kubectl, "delete --wait=false namespace " + namespace);
        cluster.restart();
        return seconds;
    }

    private static String run(Kubectl kubectl, String line)
            throws IOException, InterruptedException {
        return kubectl.run(line.split(" ")).requireSuccess().out().strip();
    }
}
