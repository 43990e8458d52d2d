package io.trireme.chaostests.operations;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.trireme.chaos.history.Workload;
import io.trireme.chaostests.cluster.ClusterState;
import io.trireme.chaostests.cluster.Kubectl;
import io.trireme.chaostests.cluster.RunningCluster;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.nio.file.Files;
import java.time.Duration;

/** Rolling operations that lose their leader, and that reboot real nodes. */
@Tag("chaos")
final class OperationFaultsIT {
    private static final Duration LIMIT = Duration.ofMinutes(5);
    private static final String APPLICATION =
            """
            apiVersion: apps/v1
            kind: Deployment
            metadata: {name: web}
            spec:
              selector: {matchLabels: {app: web}}
              template:
                metadata: {labels: {app: web}}
                spec:
                  terminationGracePeriodSeconds: 1
                  containers:
                  - {name: main, image: 'localhost/trireme/busybox:1', command: [sleep, '9999']}
            ---
            apiVersion: policy/v1
            kind: PodDisruptionBudget
            metadata: {name: web}
            spec: {minAvailable: 1, selector: {matchLabels: {app: web}}}
            """;

    /** The next leader starts the runner of the killed server, which starts that server. */
    @Test
    void restartFinishesAndLosesNoWriteWhenTheLeaderIsKilled() throws Exception {
        try (var cluster = RunningCluster.up(3, 0)) {
            var before = cluster.awaitStatus(ClusterState::whole, LIMIT);
            if (!before.raftLeader().orElseThrow().equals("server-2")) {
                cluster.trireme("store move-leader", "server-2").requireSuccess();
            }
            try (var workload = Workload.start(cluster.endpoints(), "default", "restart");
                    var command = cluster.start("restart", "--yes")) {
                long started = System.nanoTime();
                command.awaitProgress("[1/3]", LIMIT);
                long first = before.server("server-1").pid().orElseThrow();
                cluster.awaitStatus(
                        state ->
                                state.server("server-1")
                                        .pid()
                                        .filter(pid -> pid != first)
                                        .isPresent(),
                        LIMIT);

                cluster.kill("server-2");

                System.out.print(command.await(LIMIT).requireSuccess().out());
                System.out.println("longest write pause: " + workload.longestWriteGap(started));
                workload.judge().requireKept(10);
            }
            var after = cluster.awaitStatus(ClusterState::whole, LIMIT);
            for (String server : cluster.servers()) {
                assertNotEquals(before.server(server).pid(), after.server(server).pid());
            }
        }
    }

    /** A node of a local cluster reboots by ending its namespaces. The machine is not touched. */
    @Test
    @Tag("root")
    void agentsRestartUnderTheirPodsAndNodesRebootWithinTheBudget() throws Exception {
        var root = Files.createTempDirectory("trireme-cluster-");
        try (var cluster = RunningCluster.up(root, 1, 2, "containerd")) {
            Kubectl kubectl = cluster.kubectl().withLimit(LIMIT);
            kubectl.run("cordon", "node-2").requireSuccess();
            kubectl.runWithInput(APPLICATION, "apply", "-f", "-").requireSuccess();
            kubectl.run("rollout", "status", "deployment/web").requireSuccess();
            String container = containers(kubectl);
            long server = cluster.process("server-1").pid();
            long agent = cluster.process("node-1-agent").pid();

            cluster.trireme("restart", "--yes", "--allow-downtime", "server-1", "node-1")
                    .requireSuccess();
            assertNotEquals(server, cluster.process("server-1").pid());
            assertNotEquals(agent, cluster.process("node-1-agent").pid());
            assertEquals(container, containers(kubectl));

            long boot = cluster.process("node-1").pid();
            try (var command = cluster.start("restart", "--yes", "--reboot", "node-1")) {
                command.awaitProgress("disruption budget", LIMIT);
                assertEquals("node-1 node-2", cordoned(kubectl));
                cluster.trireme("operation abort").requireSuccess();
                assertEquals(1, command.await(LIMIT).exit());
            }
            assertEquals("node-2", cordoned(kubectl));
            assertEquals(boot, cluster.process("node-1").pid());
            assertEquals(container, containers(kubectl));

            kubectl.run("delete", "poddisruptionbudget", "web").requireSuccess();
            System.out.print(
                    cluster.trireme("restart", "--yes", "--reboot", "--only=agents")
                            .requireSuccess()
                            .out());
            assertNotEquals(boot, cluster.process("node-1").pid());
            assertEquals("node-2", cordoned(kubectl));
            await().atMost(LIMIT).until(() -> containers(kubectl).startsWith("containerd://"));
            assertNotEquals(container, containers(kubectl));
        }
    }

    private static String containers(Kubectl kubectl) throws Exception {
        return get(kubectl, "pods", "{.items[*].status.containerStatuses[*].containerID}");
    }

    private static String cordoned(Kubectl kubectl) throws Exception {
        return get(kubectl, "nodes", "{.items[?(@.spec.unschedulable==true)].metadata.name}");
    }

    private static String get(Kubectl kubectl, String kind, String path) throws Exception {
        return kubectl.run("get", kind, "-o", "jsonpath=" + path).requireSuccess().out().strip();
    }
}
