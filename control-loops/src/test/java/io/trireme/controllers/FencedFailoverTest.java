package io.trireme.controllers;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.LocalVolumeSource;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.trireme.api.pod.FencedPods;
import io.trireme.api.pod.Tolerations;
import io.trireme.api.volume.CsiVolumeId;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiClientException;
import io.trireme.client.ObjectKey;
import io.trireme.client.events.EventRecorder;
import io.trireme.client.informer.RequiredInformers;
import io.trireme.client.informer.SharedInformers;
import io.trireme.client.lease.FenceDeclaration;
import io.trireme.client.testing.FakeApiServer;
import io.trireme.controllers.cache.ClusterCaches;
import io.trireme.controllers.fence.FencedFailoverLoop;
import io.trireme.controllers.loop.ControlLoop;
import io.trireme.controllers.loop.LeaderTerm;
import io.trireme.controllers.loop.ManualLoop;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;

/** The controller on a manual clock. Node "a" has a fenced pod with a CSI volume. */
final class FencedFailoverTest {
    private static final Duration TICK = Duration.ofMillis(250);
    private static final ObjectKey POD = new ObjectKey("shop", "db-0");
    private static final ObjectKey LEASE = new ObjectKey("kube-node-lease", "a");
    private static final String VOLUME = new CsiVolumeId("driver", "disk").uniqueName();
    private static final String OTHER_VOLUME = new CsiVolumeId("driver", "other").uniqueName();

    private Instant now = Instant.parse("2026-01-01T00:00:00Z");
    private final FakeApiServer server = new FakeApiServer(() -> now);
    private final ApiClient client = new ApiClient(server);
    private final MetricRegistry metrics = new MetricRegistry();
    private final SharedInformers informers = new SharedInformers(client, new Random(1), metrics);
    private final RequiredInformers required = new RequiredInformers(informers);
    private final ClusterCaches caches = ClusterCaches.of(required);
    private final ControlLoop controller = FencedFailoverLoop.of(caches, required, 1, metrics);
    private final List<String> events = new ArrayList<>();
    private final Pod pod = TestObjects.podOn("a", POD.name(), 300);
    private final PersistentVolume volume =
            new PersistentVolumeBuilder()
                    .withNewMetadata()
                    .withName("pv")
                    .endMetadata()
                    .withNewSpec()
                    .withNewCsi()
                    .withDriver("driver")
                    .withVolumeHandle("disk")
                    .endCsi()
                    .endSpec()
                    .build();
    private ManualLoop<String> loop;
    private String uid;

    @BeforeEach
    void describePod() {
        pod.getMetadata().setAnnotations(Map.of(FencedPods.ANNOTATION, FencedPods.FENCED));
        pod.getMetadata()
                .setOwnerReferences(
                        List.of(
                                new OwnerReference(
                                        "apps/v1", true, true, "StatefulSet", "db", "set")));
        pod.getSpec()
                .setVolumes(
                        List.of(
                                new VolumeBuilder()
                                        .withName("data")
                                        .withNewPersistentVolumeClaim("data", false)
                                        .build()));
    }

    private void start() throws InterruptedException {
        Node node = TestObjects.node("a");
        node.getStatus().setVolumesInUse(List.of(VOLUME, OTHER_VOLUME));
        server.add(node);
        server.add(TestObjects.nodeLease("a"));
        server.add(volume);
        server.add(
                new PersistentVolumeClaimBuilder()
                        .withNewMetadata()
                        .withNamespace("shop")
                        .withName("data")
                        .endMetadata()
                        .withNewSpec()
                        .withVolumeName("pv")
                        .endSpec()
                        .build());
        uid = server.add(pod).getMetadata().getUid();
        informers.start();
        await().atMost(Duration.ofMinutes(1)).until(() -> informers.unsynced().isEmpty());
        newLeader();
    }

    @AfterEach
    void stop() {
        informers.close();
        server.close();
    }

    @Test
    void silentNodeIsTaintedAndThenLosesItsPodAndVolume() throws InterruptedException {
        start();
        renew(17, uid);

        assertEquals("kept", pass(16.75));
        assertEquals("kept, tainted", pass(3));
        assertEquals("deleted, tainted", pass(0.25));
        assertEquals(List.of(OTHER_VOLUME), node().getStatus().getVolumesInUse());
        assertEquals(
                Set.of(uid),
                FenceDeclaration.revokedIn(client.resource(Lease.class).require(LEASE)));
        assertEquals(
                List.of(
                        "FencedFailover: Deleting the pod: it has stopped, because node a did not renew its Lease for 17 s"),
                events);

        renew(17);
        assertEquals("deleted", pass(0.25));
    }

    @Test
    void nodeWithAWatchdogGetsTheTimeThatItDeclares() throws InterruptedException {
        start();
        renew(27, uid);

        assertEquals("kept, tainted", pass(30.25));
        assertEquals("deleted, tainted", pass(0.25));
    }

    @Test
    void restartingAgentGetsItsLongTimeUntilItDeclaresTheShortOne() throws InterruptedException {
        start();
        renew(90, uid);
        assertEquals("kept", pass(93));

        renew(17, uid);

        assertEquals("kept, tainted", pass(19.75));
        assertEquals("deleted, tainted", pass(0.25));
    }

    @Test
    void newLeaderStartsCountingAgain() throws InterruptedException {
        start();
        renew(17, uid);
        pass(15);

        newLeader();

        assertEquals("kept, tainted", pass(19.75));
        assertEquals("deleted, tainted", pass(0.25));
    }

    @Test
    void pauseOfTheControlPlaneDoesNotCountAsSilence() throws InterruptedException {
        start();
        renew(17, uid);

        now = now.plusSeconds(60);

        assertEquals("kept", pass(10));
    }

    @Test
    void renewalThatTheCacheHasNotSeenPreventsTheRevocation() throws InterruptedException {
        start();
        renew(17, uid);
        pass(19.75);
        informers.close();
        write(17, uid);

        now = now.plus(TICK);

        assertTrue(assertThrows(ApiClientException.class, loop::runDueTimers).isConflict());
        assertEquals(1, server.stored(Pod.class).size());
    }

    @Test
    void podThatItsNodeHasNotDeclaredStays() throws InterruptedException {
        start();
        renew(17, "another");

        assertStays(
                "its node has not declared that it enforces the fence. A stock kubelet or an older agent never does");
    }

    @Test
    void podOnALocalVolumeStays() throws InterruptedException {
        volume.getSpec().setCsi(null);
        volume.getSpec().setLocal(new LocalVolumeSource(null, "/data"));
        start();
        renew(17, uid);

        assertStays("its volume pv is local to the node");
    }

    @Test
    void podWithoutAControllerStays() throws InterruptedException {
        pod.getMetadata().setOwnerReferences(List.of());
        start();
        renew(17, uid);

        assertStays("no controller would create it again");
    }

    private void assertStays(String reason) throws InterruptedException {
        assertEquals("kept", pass(60));
        assertEquals(
                List.of("FailoverImpossible: The pod cannot move if its node is lost: " + reason),
                events);
    }

    private void newLeader() throws InterruptedException {
        var recorder =
                new EventRecorder() {
                    @Override
                    public void normal(HasMetadata about, String reason, String message) {
                        warning(about, reason, message);
                    }

                    @Override
                    public void warning(HasMetadata about, String reason, String message) {
                        events.add(reason + ": " + message);
                    }
                };
        loop = new ManualLoop<>(controller, new LeaderTerm(client, recorder, () -> now, () -> now));
        loop.wake("a");
    }

    private void write(int seconds, String... pods) throws InterruptedException {
        Lease lease = client.resource(Lease.class).require(LEASE);
        lease.getSpec().setRenewTime(now.atZone(ZoneOffset.UTC));
        new FenceDeclaration(
                        Duration.ofSeconds(seconds), new TreeSet<>(List.of(pods)), new TreeSet<>())
                .writeTo(lease);
        Lease _ = client.resource(Lease.class).update(lease);
    }

    private void renew(int seconds, String... pods) throws InterruptedException {
        write(seconds, pods);
        reconcileChanges(0);
    }

    private String pass(double seconds) throws InterruptedException {
        Instant end = now.plusMillis((long) (seconds * 1000));
        while (now.isBefore(end)) {
            now = now.plus(TICK);
            long revision = server.revision();
            loop.runDueTimers();
            reconcileChanges(revision);
        }
        return (server.stored(Pod.class).isEmpty() ? "deleted" : "kept")
                + (Tolerations.taints(node()).isEmpty() ? "" : ", tainted");
    }

    private void reconcileChanges(long since) throws InterruptedException {
        for (long seen = since; seen != server.revision(); ) {
            seen = server.revision();
            await().pollInterval(Duration.ofMillis(1))
                    .atMost(Duration.ofMinutes(1))
                    .until(
                            () ->
                                    caches.nodes().list().equals(server.stored(Node.class))
                                            && caches.nodeLeases()
                                                    .list()
                                                    .equals(server.stored(Lease.class))
                                            && caches.pods()
                                                    .list()
                                                    .equals(server.stored(Pod.class)));
            loop.wake("a");
        }
    }

    private Node node() {
        return server.stored(Node.class).getFirst();
    }
}
