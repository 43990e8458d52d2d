package io.trireme.controllers;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.trireme.api.names.NodeAgentNames;
import io.trireme.api.names.SuspicionReport;
import io.trireme.api.pod.PodStates;
import io.trireme.client.ApiClient;
import io.trireme.client.ObjectKey;
import io.trireme.client.PatchType;
import io.trireme.client.events.EventRecorder;
import io.trireme.client.informer.Informer;
import io.trireme.client.informer.RequiredInformers;
import io.trireme.client.informer.SharedInformers;
import io.trireme.client.lease.RestartNotice;
import io.trireme.client.testing.FakeApiServer;
import io.trireme.controllers.cache.ClusterCaches;
import io.trireme.controllers.loop.ControlLoop;
import io.trireme.controllers.loop.LeaderTerm;
import io.trireme.controllers.loop.ManualLoop;
import io.trireme.controllers.nodelifecycle.NodeLifecycleConfig;
import io.trireme.controllers.nodelifecycle.NodeLifecycleLoop;
import io.trireme.controllers.tainteviction.TaintEvictionLoop;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;

/** The times of {@code node-failover: fast}, on a manual clock. Node "a" has a pod. */
final class FastFailoverTest {
    private static final Duration TICK = Duration.ofMillis(250);
    private static final ObjectKey POD = new ObjectKey("shop", "web");

    private Instant now = Instant.parse("2026-01-01T00:00:00Z");
    private final FakeApiServer server = new FakeApiServer(() -> now);
    private final ApiClient client = new ApiClient(server);
    private final MetricRegistry metrics = new MetricRegistry();
    private final SharedInformers informers = new SharedInformers(client, new Random(1), metrics);
    private final ClusterCaches caches = ClusterCaches.of(new RequiredInformers(informers));
    private final LeaderTerm term =
            new LeaderTerm(client, EventRecorder.NONE, () -> now, () -> now);
    private ControlLoop lifecycle;
    private ManualLoop<String> nodes;
    private ManualLoop<ObjectKey> evictions;

    @BeforeEach
    void start() throws InterruptedException {
        for (String node : List.of("a", "b", "c")) {
            server.add(TestObjects.node(node));
            server.add(TestObjects.nodeLease(node));
        }
        server.add(TestObjects.podOn("a", POD.name(), 2));
        var config =
                new NodeLifecycleConfig(
                        Duration.ofSeconds(50),
                        Duration.ofSeconds(60),
                        1,
                        Optional.of(Duration.ofSeconds(8)),
                        true);
        lifecycle = NodeLifecycleLoop.of(caches, config, 1, metrics, () -> now);
        nodes = new ManualLoop<>(lifecycle, term);
        evictions = new ManualLoop<>(TaintEvictionLoop.of(caches, 1, metrics), term);
        informers.start();
        pass(3, "a", "b", "c");
    }

    @AfterEach
    void stop() {
        informers.close();
        server.close();
    }

    @Test
    void silentNodesPodIsUnreadyAfter8SecondsAndEvictedAfter10() throws InterruptedException {
        assertEquals("ready", pass(7.75, "b", "c"));
        assertEquals("unready", pass(0.25, "b", "c"));
        assertEquals("unready", pass(1.75, "b", "c"));
        assertEquals("evicted", pass(0.25, "b", "c"));
    }

    @Test
    void statusUpdateCountsAsAHeartbeat() throws InterruptedException {
        assertEquals("ready", pass(7, "b", "c"));
        Node node = client.resource(Node.class).require("", "a");
        node.getStatus().getConditions().getFirst().setLastHeartbeatTime(now.toString());
        Node _ = client.resource(Node.class).updateStatus(node);
        awaitCaches();
        nodes.wake("a");

        assertEquals("ready", pass(7.75, "b", "c"));
        assertEquals("unready", pass(0.25, "b", "c"));
    }

    @Test
    void settingsReachTheAgentsAsAnnotationsUntilTheyAreUnset() throws InterruptedException {
        assertEquals(
                Map.of(
                        "trireme.io/lease-duration-seconds",
                        "8",
                        "trireme.io/node-fence",
                        "watchdog"),
                server.stored(Node.class).getFirst().getMetadata().getAnnotations());

        lifecycle =
                NodeLifecycleLoop.of(caches, NodeLifecycleConfig.DEFAULT, 1, metrics, () -> now);
        nodes = new ManualLoop<>(lifecycle, term);
        pass(1, "a", "b", "c");

        assertEquals(Map.of(), server.stored(Node.class).getFirst().getMetadata().getAnnotations());
    }

    @Test
    void timesBeginAgainAfterAnOutageOfAllHeartbeats() throws InterruptedException {
        assertEquals("ready", pass(19.75));
        assertEquals("ready", pass(8, "b", "c"));
        assertEquals("unready", pass(0.25, "b", "c"));
        assertEquals("evicted", pass(2, "b", "c"));
    }

    @Test
    void nodeThatItsPeersReportIsEvictedNoSooner() throws InterruptedException {
        reportNodeA();

        assertEquals("ready", pass(7.75, "b", "c"));
        assertEquals("unready", pass(0.25, "b", "c"));
    }

    @Test
    void reportedNodeHasAWholeGracePeriodToReconnectAfterAnOutage() throws InterruptedException {
        assertEquals("ready", pass(19.75));
        reportNodeA();

        assertEquals("ready", pass(8, "b", "c"));
        assertEquals("ready", pass(12, "a", "b", "c"));
    }

    @Test
    void newLeaderContinuesTheGracePeriodOfAReportedNode() throws InterruptedException {
        assertEquals("ready", pass(2.75, "b", "c"));
        reportNodeA();
        changeLeader();

        assertEquals("ready", pass(5, "b", "c"));
        assertEquals("unready", pass(0.25, "b", "c"));
    }

    @Test
    void newLeaderRestartsTheGracePeriodOfAnyOtherNode() throws InterruptedException {
        assertEquals("ready", pass(2.75, "b", "c"));
        changeLeader();

        assertEquals("ready", pass(9, "b", "c"));
        assertEquals("unready", pass(0.25, "b", "c"));
    }

    @Test
    void agentThatAnnouncedItsRestartHas90Seconds() throws InterruptedException {
        announceRestart();
        assertEquals("ready", pass(89.75, "b", "c"));
        assertEquals("unready", pass(0.25, "b", "c"));
        assertEquals("evicted", pass(2, "b", "c"));
    }

    @Test
    void newLeaderHonoursAnAnnouncedRestart() throws InterruptedException {
        announceRestart();
        changeLeader();
        assertEquals("ready", pass(89.75, "b", "c"));
    }

    @Test
    void machineThatDiesDuringARestartFailsOver8SecondsAfterItsPeersReportIt()
            throws InterruptedException {
        annotateMaintenance("upgrade");
        announceRestart();
        assertEquals("ready", pass(20, "b", "c"));
        reportNodeA();
        assertEquals("ready", pass(7.75, "b", "c"));
        assertEquals("unready", pass(0.25, "b", "c"));
        assertEquals("evicted", pass(2, "b", "c"));
    }

    /** The new agent here leaves the notice in the Lease. */
    @Test
    void newAgentMayMissRenewalsOnlyInItsFirst30Seconds() throws InterruptedException {
        announceRestart();
        pass(1, "a", "b", "c");
        assertEquals("ready", pass(29, "b", "c"));
        pass(1, "a", "b", "c");
        assertEquals("unready", pass(8, "b", "c"));
    }

    @Test
    void nodeInMaintenanceHas7MinutesWithoutAnAnnouncement() throws InterruptedException {
        pass(2, "b", "c");
        annotateMaintenance("upgrade");
        assertEquals("ready", pass(417.75, "b"));
        assertEquals("unready", pass(0.25, "b"));
    }

    @Test
    void agentThatIsStillAwayAfterTheMaintenanceLosesItsPods() throws InterruptedException {
        annotateMaintenance("upgrade");
        assertEquals("ready", pass(20, "b", "c"));
        annotateMaintenance(null);
        assertEquals("ready", pass(69.75, "b", "c"));
        assertEquals("unready", pass(0.25, "b", "c"));
    }

    private void announceRestart() throws InterruptedException {
        Lease lease = client.resource(Lease.class).require(new ObjectKey("kube-node-lease", "a"));
        lease.getSpec().setLeaseDurationSeconds(40);
        lease.getSpec().setRenewTime(lease.getSpec().getRenewTime().plus(TICK));
        RestartNotice.addTo(lease);
        Lease _ = client.resource(Lease.class).update(lease);
        awaitCaches();
        nodes.wake("a");
    }

    private void annotateMaintenance(String value) throws InterruptedException {
        var annotations = Collections.singletonMap(NodeAgentNames.MAINTENANCE_ANNOTATION, value);
        Node _ =
                client.resource(Node.class)
                        .patch(
                                ObjectKey.clusterScoped("a"),
                                PatchType.MERGE,
                                Map.of("metadata", Map.of("annotations", annotations)));
        awaitCaches();
        nodes.wake("a");
    }

    /** The new leader sees each other node's first change only with its second heartbeat. */
    private void changeLeader() throws InterruptedException {
        nodes = new ManualLoop<>(lifecycle, term);
        nodes.wake("a");
    }

    /** The handlers have seen the first reports once the cache shows their renewals. */
    private void reportNodeA() throws InterruptedException {
        for (String renewed : List.of("first", "second")) {
            var report = new SuspicionReport(List.of("a"), renewed);
            for (String reporter : List.of("b", "c")) {
                Node _ =
                        client.resource(Node.class)
                                .patch(
                                        ObjectKey.clusterScoped(reporter),
                                        PatchType.MERGE,
                                        Map.of("metadata", Map.of("annotations", report.patch())));
            }
        }
        awaitCaches();
        nodes.wake("a");
    }

    /** The given nodes renew their Leases at each full second. Returns the pod's state. */
    private String pass(double seconds, String... alive) throws InterruptedException {
        Instant end = now.plusMillis((long) (seconds * 1000));
        while (now.isBefore(end)) {
            now = now.plus(TICK);
            if (now.toEpochMilli() % 1000 == 0) {
                for (String node : alive) {
                    renew(node);
                }
            }
            long revision = server.revision();
            nodes.runDueTimers();
            if (server.revision() != revision) {
                awaitCaches();
                evictions.wake(POD);
            }
            evictions.runDueTimers();
        }
        return server.stored(Pod.class).stream()
                .filter(PodStates::active)
                .map(pod -> PodStates.ready(pod) ? "ready" : "unready")
                .findFirst()
                .orElse("evicted");
    }

    private void renew(String node) throws InterruptedException {
        var spec =
                Map.of(
                        "leaseDurationSeconds",
                        8,
                        "renewTime",
                        now.toString().replace("Z", ".000000Z"));
        Lease _ =
                client.resource(Lease.class)
                        .patch(
                                new ObjectKey("kube-node-lease", node),
                                PatchType.MERGE,
                                Map.of("spec", spec));
        awaitCaches();
        nodes.wake(node);
    }

    private void awaitCaches() {
        await().pollInterval(Duration.ofMillis(1))
                .atMost(Duration.ofSeconds(60))
                .until(() ->
                        isCurrent(caches.nodes(), Node.class)
                                && isCurrent(caches.nodeLeases(), Lease.class)
                                && isCurrent(caches.pods(), Pod.class));
    }

    private <T extends HasMetadata> boolean isCurrent(Informer<T> cache, Class<T> type) {
        return versions(cache.list()).equals(versions(server.stored(type)));
    }

    private static List<String> versions(Collection<? extends HasMetadata> objects) {
        return objects.stream()
                .map(one -> one.getMetadata().getResourceVersion())
                .sorted()
                .toList();
    }
}
