package io.trireme.chaostests.nodes;

import static io.trireme.chaostests.nodes.TestNamespace.await;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.api.pod.FencedPods;
import io.trireme.api.pod.PodStates;
import io.trireme.chaos.history.WriterHistory;
import io.trireme.chaostests.cluster.Alone;
import io.trireme.chaostests.cluster.ClusterState;
import io.trireme.chaostests.cluster.RunningCluster;
import io.trireme.chaostests.cluster.TriremeScript;
import io.trireme.client.lease.FenceDeclaration;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** The fenced StatefulSet of {@code deploy/examples/stateful.yaml}, with default settings. */
@ExtendWith(SharedNodes.class)
@Tag("root")
@Alone
final class FencedFailoverIT {
    private static final String POD = "writer-0";

    /** Longer than the controller waits for a silent node. */
    private static final Duration LEASE_AND_MORE = Duration.ofSeconds(22);

    private final RealNodes nodes;
    private final TestNamespace namespace;
    private Pod first;
    private String node;

    FencedFailoverIT(RealNodes nodes, TestNamespace namespace) {
        this.nodes = nodes;
        this.namespace = namespace;
    }

    @BeforeEach
    void createWriter() throws Exception {
        namespace.create(
                Files.readString(
                        TriremeScript.require()
                                .script()
                                .resolveSibling("deploy/examples/stateful.yaml")));
        first = namespace.awaitReady(POD);
        node = first.getSpec().getNodeName();
        awaitWrites(1);
    }

    @Test
    void podUnderAStoppedAgentIsKilledBeforeItsReplacementStarts() throws Exception {
        try (var faults = new NodeFaults(nodes, node)) {
            faults.pauseAgent();
            awaitWrites(2);
        }

        awaitWrites(2);
        assertEquals(List.of(), history().overlaps());
        assertNotEquals(node, namespace.pod(POD).getSpec().getNodeName());
        assertTrue(
                namespace.events(POD).stream()
                        .anyMatch(event -> event.startsWith("FencedFailover: ")));
        await().until(() -> new NodeFaults(nodes, node).enforcer().isEmpty());
    }

    @Test
    @Tag("chaos")
    void agentRestartServerLossAndEnforcerFailureFenceNothing() throws Exception {
        var faults = new NodeFaults(nodes, node);
        RunningCluster cluster = nodes.cluster();
        String enforcer = faults.enforcer();
        cluster.stop(node + "-agent");
        assertEquals(Duration.ofSeconds(90), declaration().stopWithin());
        await().during(LEASE_AND_MORE).until(() -> true);
        awaitWrites(1);
        cluster.restart();
        await().until(() -> declaration().stopWithin().toSeconds() == 17);
        assertEquals(enforcer, faults.enforcer());

        String leader =
                cluster.awaitStatus(ClusterState::whole, TestNamespace.LIMIT)
                        .raftLeader()
                        .orElseThrow();
        cluster.pause(leader);
        try {
            for (String signal : List.of("STOP", "KILL")) {
                String before = faults.enforcer();
                faults.signalEnforcer(signal);
                await().until(() -> !faults.enforcer().equals(before));
            }
            await().during(LEASE_AND_MORE).until(() -> true);
        } finally {
            cluster.resume(leader);
        }

        cluster.awaitStatus(ClusterState::whole, TestNamespace.LIMIT);
        awaitWrites(1);
        assertEquals(first.getMetadata().getUid(), namespace.pod(POD).getMetadata().getUid());
        assertEquals(0, PodStates.maxRestarts(namespace.pod(POD)));
    }

    @Test
    @Tag("chaos")
    void lostQuorumStopsOnlyFencedPodsAndTheyRestartInPlace() throws Exception {
        namespace.run("unfenced", node, "sleep 3600");
        namespace.awaitReady("unfenced");
        List<String> lost = nodes.cluster().servers().subList(0, 2);
        for (String server : lost) {
            nodes.cluster().pause(server);
        }
        try {
            await().during(LEASE_AND_MORE).until(() -> true);
            int writes = history().writes().size();
            await().during(Duration.ofSeconds(2))
                    .atMost(Duration.ofSeconds(20))
                    .until(() -> history().writes().size() == writes);
        } finally {
            for (String server : lost) {
                nodes.cluster().resume(server);
            }
        }

        awaitWrites(1);
        nodes.cluster().awaitStatus(ClusterState::whole, TestNamespace.LIMIT);
        namespace.awaitPod(POD, pod -> PodStates.maxRestarts(pod) == 1);
        assertEquals(1, history().writers().size());
        assertEquals("Running", PodStates.phase(namespace.pod("unfenced")));
    }

    @Test
    @Tag("chaos")
    void annotationOfARunningPodTakesEffectWithoutARestart() throws Exception {
        var faults = new NodeFaults(nodes, node);

        namespace.kubectl("annotate", "pod", POD, FencedPods.ANNOTATION + "-");
        await().until(() -> faults.enforcer().isEmpty() && declaration().isEmpty());
        namespace.kubectl("annotate", "pod", POD, FencedPods.ANNOTATION + "=fenced");
        await().until(() -> declaration().pods().contains(first.getMetadata().getUid()));

        awaitWrites(1);
        assertNotEquals("", faults.enforcer());
        assertEquals(0, PodStates.maxRestarts(namespace.pod(POD)));
    }

    private FenceDeclaration declaration() {
        return FenceDeclaration.of(
                nodes.client().leases().inNamespace("kube-node-lease").withName(node).require());
    }

    /** Waits for this many writers, and then for ten more writes. */
    private void awaitWrites(int writers) throws IOException {
        await().until(() -> history().writers().size() >= writers);
        int before = history().writes().size();
        await().until(() -> history().writes().size() >= before + 10);
    }

    private WriterHistory history() throws IOException {
        return readWrites(nodes.cluster().folder().resolve("writes").resolve(namespace.name()));
    }

    /** The complete lines of a file to which each writer appends its name. */
    static WriterHistory readWrites(Path file) throws IOException {
        String text = Files.exists(file) ? Files.readString(file) : "";
        return new WriterHistory(text.substring(0, text.lastIndexOf('\n') + 1).lines().toList());
    }
}
