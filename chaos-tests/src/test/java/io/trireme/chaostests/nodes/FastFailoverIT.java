package io.trireme.chaostests.nodes;

import static io.trireme.chaostests.nodes.TestNamespace.await;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.chaostests.cluster.ClusterState;
import io.trireme.chaostests.cluster.RunningCluster;
import io.trireme.client.lease.RestartNotice;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * A cluster with {@code node-failover: fast} loses servers, and then a node. {@code
 * FastFailoverTest} and {@code benchmarks/run node-failover} check the times.
 */
@Tag("chaos")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("root")
final class FastFailoverIT {
    /** Longer than the grace period and the toleration together. */
    private static final Duration OUTAGE = Duration.ofSeconds(12);

    private static final String CLIENT_NODE = "node-1";

    private static RealNodes nodes;
    private static RunningCluster cluster;
    private static TestNamespace namespace;

    @BeforeAll
    static void up() throws Exception {
        nodes = RealNodes.up(3, 3, "--set=node-failover=fast");
        cluster = nodes.cluster();
        namespace = TestNamespace.create(nodes);
        namespace.createExample();
        await().until(() ->
                nodes.client().leases().inNamespace("kube-node-lease").list().getItems().stream()
                        .allMatch(lease -> lease.getSpec().getLeaseDurationSeconds() == 8));
    }

    @AfterAll
    static void down() throws IOException {
        if (nodes != null) {
            cluster.copyLogs(Path.of("target/cluster-logs/FastFailoverIT"));
            nodes.close();
        }
    }

    @ParameterizedTest
    @Order(1)
    @CsvSource({
        "raft,silent",
        "controller-manager,silent",
        "raft,killed",
        "controller-manager,killed",
        "all,killed"
    })
    void lostServersEvictNothing(String which, String fault) throws Exception {
        List<String> before = replicas();
        ClusterState state = cluster.awaitStatus(ClusterState::whole, TestNamespace.LIMIT);
        List<String> lost =
                switch (which) {
                    case "all" -> cluster.servers();
                    case "raft" -> List.of(state.raftLeader().orElseThrow());
                    default -> List.of(state.holder(which).orElseThrow());
                };
        for (String server : lost) {
            if (fault.equals("killed")) {
                cluster.kill(server);
            } else {
                cluster.pause(server);
            }
        }
        // A new leader of the controllers starts to count when it has taken the Lease.
        pass(
                which.equals("controller-manager") && fault.equals("silent")
                        ? OUTAGE.plusSeconds(3)
                        : OUTAGE);
        if (fault.equals("killed")) {
            cluster.restart();
        } else {
            cluster.resume(lost.getFirst());
        }
        cluster.awaitStatus(ClusterState::whole, TestNamespace.LIMIT);
        if (which.equals("all")) {
            pass(OUTAGE);
        }
        assertUndisturbed(before);
    }

    @Test
    @Order(2)
    void slowRestartOfAnAgentEvictsNothing() throws Exception {
        List<String> before = replicas();
        String node = namespace.pod(before.getFirst()).getSpec().getNodeName();
        var lease = nodes.client().leases().inNamespace("kube-node-lease").withName(node);

        cluster.stop(node + "-agent");
        assertTrue(RestartNotice.isIn(lease.require()));
        pass(OUTAGE);
        cluster.restart();

        await().until(() -> lease.require().getSpec().getLeaseDurationSeconds() == 8);
        assertUndisturbed(before);
    }

    private static void assertUndisturbed(List<String> before) {
        assertEquals(before, await().ignoreExceptions().until(FastFailoverIT::replicas, _ -> true));
        for (String replica : before) {
            assertEquals(
                    List.of(),
                    namespace.events(replica).stream()
                            .filter(event -> event.startsWith("NodeNotReady"))
                            .toList());
        }
    }

    @Test
    @Order(3)
    void deadNodesPodServesElsewhere() throws Exception {
        // In the background, because a request to the dead node hangs.
        namespace.run(
                "load",
                CLIENT_NODE,
                "while :; do timeout 1 wget -qO- http://web >>/out/load & sleep 0.1; done");
        List<String> before = replicas();
        await().until(() -> responders().containsAll(before));
        String victim =
                before.stream()
                        .map(pod -> namespace.pod(pod).getSpec().getNodeName())
                        .filter(node -> !node.equals(CLIENT_NODE))
                        .findFirst()
                        .orElseThrow();

        cluster.kill(victim);
        await().until(() -> !before.containsAll(responders()));
    }

    private static void pass(Duration time) {
        await().during(time).until(() -> true);
    }

    /** An evicted pod would be terminating or gone, and its replacement would have another name. */
    private static List<String> replicas() {
        return namespace.client().pods().withLabel("app", "web").list().getItems().stream()
                .filter(pod -> !pod.isMarkedForDeletion())
                .map(pod -> pod.getMetadata().getName())
                .toList();
    }

    private static List<String> responders() throws IOException {
        return namespace.lines(CLIENT_NODE, "load").stream()
                .map(line -> line.replace("hello from ", ""))
                .toList();
    }
}
