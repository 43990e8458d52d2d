package io.trireme.chaostests.nodes;

import static io.trireme.chaostests.nodes.TestNamespace.await;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.chaos.targets.Preload;
import io.trireme.chaostests.cluster.ClusterState;
import io.trireme.chaostests.cluster.FixtureOrder;
import io.trireme.chaostests.cluster.RunningCluster;
import io.trireme.chaostests.cluster.TriremeScript;
import io.trireme.chaostests.machines.FsyncDelay;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/** A client of the example application loses no request, whatever happens around it. */
@ExtendWith(SharedNodes.class)
@Tag("root")
@Order(FixtureOrder.DISTURBS)
final class ServiceContinuityIT {
    private static final String NODE = "node-1";

    /** Longer than the kubelet waits between two checks of the runtime. */
    private static final Duration HANG = Duration.ofSeconds(12);

    private final RealNodes nodes;
    private final RunningCluster cluster;
    private final TestNamespace namespace;

    ServiceContinuityIT(RealNodes nodes, TestNamespace namespace) {
        this.nodes = nodes;
        this.cluster = nodes.cluster();
        this.namespace = namespace;
    }

    @BeforeEach
    void createExample() throws Exception {
        namespace.createExample();
    }

    private String raftLeader() throws Exception {
        return cluster.awaitStatus(ClusterState::led, TestNamespace.LIMIT)
                .raftLeader()
                .orElseThrow();
    }

    private void update(SteadyLoad load, List<String> old) throws Exception {

        namespace.kubectl("rollout", "restart", "deployment/web");
        namespace.kubectl("rollout", "status", "deployment/web");
        await().until(() -> Collections.disjoint(old, replicas()));

        load.requireNoLoss();
        assertTrue(replicas().contains(load.lastResponder()));
    }

    @Test
    @Tag("chaos")
    void killedRaftLeaderLosesNoRequest() throws Exception {
        var load = SteadyLoad.start(namespace, NODE);
        cluster.kill(raftLeader());
        cluster.awaitStatus(ClusterState::led, TestNamespace.LIMIT);
        // The remaining servers and all nodes still follow changes.
        namespace.kubectl("scale", "deployment/web", "--replicas=4");
        namespace.kubectl("rollout", "status", "deployment/web");
        load.requireNoLoss();
        cluster.restart();

        load.requireNoLoss();
    }

    @Test
    @Tag("chaos")
    void rollingUpdateCompletesWhileTheRaftLeadersDiskIsStalled(@TempDir Path directory)
            throws Exception {
        String leader = cluster.servers().getFirst();
        var disk = FsyncDelay.make(directory);

        cluster.stop(leader);
        cluster.with(preloading(disk.preload(), directory)).restart();
        cluster.trireme("store move-leader", leader, "--timeout=1m").requireSuccess();

        var load = SteadyLoad.start(namespace, NODE);
        List<String> old = replicas();

        disk.set(Duration.ofHours(1));
        try {
            // A request that the stalled server has accepted may fail.
            cluster.awaitStatus(state -> !state.server(leader).ready(), TestNamespace.LIMIT);
            update(load, old);

            var status = cluster.trireme("status");
            assertEquals(1, status.exit());
            assertTrue(status.out().contains(leader + ": no disk sync has finished"), status.out());
        } finally {
            disk.set(Duration.ZERO);
        }
        cluster.awaitStatus(ClusterState::whole, TestNamespace.LIMIT);
    }

    @Test
    void noRequestIsLostToAKilledLeaderAKilledAgentOrARollingUpdate() throws Exception {
        var load = SteadyLoad.start(namespace, NODE);
        var before = nodes.containers(NODE, namespace.name());

        cluster.kill(raftLeader());
        load.requireNoLoss();
        cluster.kill(NODE + "-agent");
        load.requireNoLoss();
        var status = cluster.trireme("status", "--output=json");
        assertEquals(1, status.exit());
        assertTrue(status.out().contains("\"agentPid\" : null"), status.out());
        cluster.restart();
        // At once: a kubelet that is still starting must not report its pods as missing.
        for (Pod pod :
                namespace.client().pods().withField("spec.nodeName", NODE).list().getItems()) {
            assertEquals("ok", namespace.exec(pod.getMetadata().getName(), "echo", "ok"));
        }
        requireUntouched(before, load);

        update(load, replicas());
    }

    @Test
    @Tag("chaos")
    void killedOrHangingContainerdLosesNoRequestAndTouchesNoPod() throws Exception {
        var load = SteadyLoad.start(namespace, NODE);
        var before = nodes.containers(NODE, namespace.name());
        String containerd = NODE + "-containerd";

        cluster.kill(containerd);
        load.requireNoLoss();
        cluster.restart();
        cluster.pause(containerd);
        try {
            await().during(HANG).untilAsserted(load::requireNoLoss);
        } finally {
            cluster.resume(containerd);
        }

        requireUntouched(before, load);
    }

    /** With real nodes, {@code up} drops LD_PRELOAD, so it gets a launcher that sets it. */
    private static TriremeScript preloading(Preload preload, Path directory) throws IOException {
        var script = TriremeScript.require();
        Path launcher = directory.resolve("trireme");
        Files.writeString(
                launcher,
                "#!/bin/sh\nLD_PRELOAD='%s' exec '%s' \"$@\"\n"
                        .formatted(preload.library(), script.script()));
        assertTrue(launcher.toFile().setExecutable(true));
        String options = System.getenv().getOrDefault("TRIREME_JAVA_OPTIONS", "");
        return script.with(preload.variable(), preload.file().toString())
                .with("TRIREME_JAVA_OPTIONS", options + " -Dtrireme.launcher=" + launcher);
    }

    /** A new pod comes first: it shows that the kubelet is at work again. */
    private void requireUntouched(List<String> containers, SteadyLoad load) throws Exception {
        try (var other = TestNamespace.create(nodes)) {
            other.run("new", NODE, "sleep 3600");
            other.awaitReady("new");
        }
        load.requireNoLoss();
        assertFalse(containers.isEmpty());
        assertEquals(containers, nodes.containers(NODE, namespace.name()));
        for (Pod pod : namespace.client().pods().list().getItems()) {
            var status = namespace.awaitReady(pod.getMetadata().getName()).getStatus();
            assertEquals(0, status.getContainerStatuses().getFirst().getRestartCount());
        }
        assertEquals("alive", namespace.exec("load-" + NODE, "echo", "alive"));
    }

    private List<String> replicas() {
        return namespace.client().pods().withLabel("app", "web").list().getItems().stream()
                .map(pod -> pod.getMetadata().getName())
                .toList();
    }
}
