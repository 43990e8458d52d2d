package io.trireme.controllers;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.AttachedVolume;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.LocalVolumeSource;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeSelector;
import io.fabric8.kubernetes.api.model.NodeSelectorRequirement;
import io.fabric8.kubernetes.api.model.NodeSelectorTerm;
import io.fabric8.kubernetes.api.model.NodeSpecBuilder;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import io.fabric8.kubernetes.api.model.VolumeNodeAffinity;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.api.model.storage.CSIDriver;
import io.fabric8.kubernetes.api.model.storage.CSIDriverBuilder;
import io.fabric8.kubernetes.api.model.storage.VolumeAttachment;
import io.fabric8.kubernetes.api.model.storage.VolumeAttachmentBuilder;
import io.trireme.api.pod.FencedPods;
import io.trireme.api.pod.Tolerations;
import io.trireme.api.pod.VolumeProof;
import io.trireme.api.volume.CsiVolumeId;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiClientException;
import io.trireme.client.DeleteOptions;
import io.trireme.client.ObjectKey;
import io.trireme.client.events.EventRecorder;
import io.trireme.client.informer.Informer;
import io.trireme.client.informer.RequiredInformers;
import io.trireme.client.informer.SharedInformers;
import io.trireme.client.lease.FenceDeclaration;
import io.trireme.client.testing.FakeApiServer;
import io.trireme.controllers.attachdetach.AttachDetachLoop;
import io.trireme.controllers.cache.ClusterCaches;
import io.trireme.controllers.fence.FencedFailoverLoop;
import io.trireme.controllers.fence.Revocations;
import io.trireme.controllers.loop.ControlLoop;
import io.trireme.controllers.loop.LeaderTerm;
import io.trireme.controllers.loop.ManualLoop;
import io.trireme.controllers.nodelifecycle.NodeLifecycleConfig;
import io.trireme.controllers.nodelifecycle.NodeLifecycleLoop;
import io.trireme.controllers.podgc.PodGcConfig;
import io.trireme.controllers.podgc.PodGcLoop;
import io.trireme.controllers.volume.FencedVolumes;
import io.trireme.controllers.workload.NodeStates;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/** The controller on a manual clock. Node "a" has a fenced pod with a CSI volume. */
final class FencedFailoverTest {
    private static final Duration TICK = Duration.ofMillis(250);
    private static final ObjectKey POD = new ObjectKey("shop", "db-0");
    private static final ObjectKey LEASE = new ObjectKey("kube-node-lease", "a");
    private static final CsiVolumeId ID = new CsiVolumeId("driver", "disk");
    private static final String VOLUME = ID.uniqueName();
    private static final String OTHER_VOLUME = new CsiVolumeId("driver", "other").uniqueName();

    private static final String UNPROVEN =
            "the node's kernel could still write its volume pv. Set node-fence=watchdog, which needs a working watchdog on the node";

    private static final String RESTORED =
            "its node has not renewed its Lease since the cluster was restored or recovered. Start the node's agent. Or, once the machine is off, run: kubectl taint node a node.kubernetes.io/out-of-service=nodeshutdown:NoExecute";

    private Instant now = Instant.parse("2026-01-01T00:00:00Z");
    private final FakeApiServer server = new FakeApiServer(() -> now);
    private final ApiClient client = new ApiClient(server);
    private final MetricRegistry metrics = new MetricRegistry();
    private final SharedInformers informers = new SharedInformers(client, new Random(1), metrics);
    private final RequiredInformers required = new RequiredInformers(informers);
    private final ClusterCaches caches = ClusterCaches.of(required);
    private final ControlLoop controller = FencedFailoverLoop.of(caches, required, 1, metrics);
    private final ControlLoop attacher = AttachDetachLoop.of(caches, required, 1, metrics);
    private final Informer<VolumeAttachment> attachments =
            required.informer(VolumeAttachment.class);
    private final List<String> events = new ArrayList<>();
    private final Pod pod = TestObjects.podOn("a", POD.name(), 300);
    private final PersistentVolume volume =
            new PersistentVolumeBuilder()
                    .withNewMetadata()
                    .withName("pv")
                    .endMetadata()
                    .withNewSpec()
                    .withAccessModes("ReadWriteOnce")
                    .withNewClaimRef()
                    .withNamespace("shop")
                    .withName("data")
                    .endClaimRef()
                    .withNewCsi()
                    .withDriver("driver")
                    .withVolumeHandle("disk")
                    .endCsi()
                    .endSpec()
                    .build();
    private final Node described = TestObjects.node("a");
    private final CSIDriver driver =
            new CSIDriverBuilder()
                    .withNewMetadata()
                    .withName("driver")
                    .addToAnnotations(VolumeProof.ANNOTATION, "true")
                    .endMetadata()
                    .withNewSpec()
                    .endSpec()
                    .build();
    private final SortedSet<String> guarded = new TreeSet<>();
    private final SortedSet<String> revoked = new TreeSet<>();
    private ManualLoop<String> loop;
    private String uid;

    @BeforeEach
    void describePod() {
        described.getStatus().setVolumesInUse(List.of(VOLUME, OTHER_VOLUME));
        described.getMetadata().setAnnotations(Map.of(CsiVolumeId.CONTROLLER_MANAGED, "true"));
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
        server.add(described);
        server.add(driver);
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
        var roles = new RoleCheck();
        server.calls().forEach(roles::record);
        roles.assertAllAllowed();
    }

    @Test
    void silentNodeIsTaintedAndThenLosesItsPodAndVolume() throws InterruptedException {
        describeAttachment(Map.of());
        start();
        renew(17, uid);

        assertEquals("kept", pass(16.75));
        assertEquals("kept, tainted", pass(3));
        assertEquals("deleted, tainted", pass(0.25));
        assertTrue(isReleased());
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
                "its node has not declared that it enforces the fence. A stock kubelet never does");
    }

    @Test
    void podOnALocalVolumeStays() throws InterruptedException {
        volume.getSpec().setCsi(null);
        volume.getSpec().setLocal(new LocalVolumeSource(null, "/data"));
        start();
        renew(17, uid);

        assertStays(
                "its volume pv is local to the node. Use a StorageClass whose volumes other nodes can mount");
    }

    @Test
    void podWithoutAControllerStays() throws InterruptedException {
        pod.getMetadata().setOwnerReferences(List.of());
        start();
        renew(17, uid);

        assertStays("no controller would create it again");
    }

    @Test
    void podStaysIfADetachRevokesNothing() throws InterruptedException {
        startWithoutRevokingDriver();
        renew(17, uid);

        assertStays(
                UNPROVEN
                        + ". Or, only if a detach cuts the node off from the storage (Ceph's does not), annotate the CSIDriver driver with trireme.io/detach-revokes-access=true");
    }

    @Test
    void driverThatDoesNotAttachProvesNothing() throws InterruptedException {
        driver.getSpec().setAttachRequired(false);
        described.getStatus().setVolumesInUse(List.of());
        start();
        renew(17, uid);

        assertStays(UNPROVEN);
    }

    @Test
    void remedyUnderAStoppedAgentIsToStartIt() throws InterruptedException {
        driver.getSpec().setAttachRequired(false);
        start();
        renew(90, uid);

        assertStays(
                "the node's kernel could still write its volume pv. Start the node's agent: node-fence=watchdog guards nothing while it is stopped");
    }

    @Test
    void podOnInlineNfsStays() throws InterruptedException {
        pod.getSpec()
                .setVolumes(
                        List.of(
                                new VolumeBuilder()
                                        .withName("pv")
                                        .withNewNfs("/", false, "nas")
                                        .build()));
        start();
        renew(17, uid);

        assertStays(UNPROVEN);
    }

    @Test
    void unknownVolumeKeepsItsPod() throws InterruptedException {
        volume.getMetadata().setName("another");
        start();
        renew(17, uid);

        assertStays("one of its claims has no PersistentVolume");
    }

    @Test
    void podMovesOnceItsNodeReportsTheVolumeUnstaged() throws InterruptedException {
        startWithoutRevokingDriver();
        renew(17, uid);
        assertEquals("kept", pass(30));

        reportInUse(OTHER_VOLUME);
        reconcileChanges(0);

        assertEquals("deleted, tainted", pass(0.25));
        assertEquals(List.of(), outOfService());
    }

    @Test
    void revocationWithoutAProofReleasesNoVolume() throws InterruptedException {
        describeAttachment(Map.of());
        startWithoutRevokingDriver();
        revoked.add(uid);
        renew(17);

        assertFalse(isReleased());
    }

    @Test
    void guardedNodeIsOutOfServiceUntilItDropsTheRevocation() throws InterruptedException {
        ControlLoop lifecycle =
                NodeLifecycleLoop.of(caches, NodeLifecycleConfig.DEFAULT, 1, metrics);
        startGuarded();
        var readiness = new ManualLoop<String>(lifecycle, termOf(lifecycle));
        readiness.wake("a");
        reconcileChanges(0);

        assertEquals("kept, tainted", pass(35.5));
        readiness.wake("a");
        assertTrue(NodeStates.ready(node()));
        assertEquals(List.of(), outOfService());

        assertEquals("deleted, tainted", pass(0.25));
        readiness.wake("a");
        assertFalse(NodeStates.ready(node()));
        assertEquals(List.of("trireme-fenced:NoSchedule"), outOfService());
        assertTrue(isReleased());

        guarded.clear();
        revoked.add(uid);
        renew(17);
        assertEquals(List.of("trireme-fenced:NoSchedule"), outOfService());
        revoked.clear();
        renew(17);
        assertEquals(List.of(), outOfService());
    }

    @Test
    void operatorsTaintIsNeitherReplacedNorRemoved() throws InterruptedException {
        described.setSpec(
                new NodeSpecBuilder()
                        .addNewTaint("NoSchedule", FencedPods.OUT_OF_SERVICE, null, "nodeshutdown")
                        .build());
        start();
        guarded.add(uid);
        renew(17, uid);
        assertEquals("deleted, tainted", pass(20));
        assertEquals(List.of("nodeshutdown:NoSchedule"), outOfService());

        renew(17);
        assertEquals(List.of("nodeshutdown:NoSchedule"), outOfService());
    }

    @Test
    void podThatSharesItsVolumeWithAnOrdinaryPodStays() throws InterruptedException {
        server.add(
                pod.edit()
                        .editMetadata()
                        .withName("reader")
                        .withUid("second")
                        .withAnnotations(Map.of())
                        .endMetadata()
                        .build());
        start();
        renew(17, uid);

        assertStays("it shares its volume pv with the pod reader, which stays on the node");
    }

    @Test
    void podsThatShareAVolumeMoveOnlyTogether() throws InterruptedException {
        Pod second =
                server.add(
                        pod.edit()
                                .editMetadata()
                                .withName("db-1")
                                .withUid("second")
                                .endMetadata()
                                .build());
        start();
        renew(17, uid);
        assertEquals("kept", pass(30));
        assertTrue(
                events.toString().contains("shares its volume pv with the pod db-1"),
                events::toString);

        renew(17, uid, second.getMetadata().getUid());
        assertEquals("deleted, tainted", pass(20));
    }

    @ParameterizedTest
    @CsvSource({"a, 'deleted, tainted'", "b, kept"})
    void pinnedVolumeMovesOnlyIfAnotherNodeFits(String labelOfOther, String outcome)
            throws InterruptedException {
        String key = "topology.topolvm.io/node";
        var fits =
                new NodeSelectorTerm(
                        List.of(new NodeSelectorRequirement(key, "In", List.of("a"))), List.of());
        volume.getSpec().setNodeAffinity(new VolumeNodeAffinity(new NodeSelector(List.of(fits))));
        described.getMetadata().setLabels(Map.of(key, "a"));
        start();
        Node other = TestObjects.node("b");
        other.getMetadata().setLabels(Map.of(key, labelOfOther));
        server.add(other);
        renew(17, uid);

        assertEquals(outcome, pass(20));
    }

    @ParameterizedTest
    @CsvSource({"true, 0", "false, 1"})
    void podOfADeletedNodeIsCollectedOnlyIfTheDriverRevokes(String revokes, int left)
            throws InterruptedException {
        ControlLoop collector = PodGcLoop.of(caches, required, PodGcConfig.DEFAULT, metrics);
        driver.getMetadata().setAnnotations(Map.of(VolumeProof.ANNOTATION, revokes));
        pod.getSpec().setNodeName("deleted");
        start();
        var passes = new ManualLoop<String>(collector, termOf(collector));
        passes.wake("all");
        now = now.plusSeconds(3600);
        passes.wake("all");

        assertEquals(left, server.stored(Pod.class).size());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void attachmentOfAFencedPodIsMarked(boolean attachedBefore) throws InterruptedException {
        if (attachedBefore) {
            describeAttachment(Map.of());
        }
        startWithoutRevokingDriver();

        new ManualLoop<CsiVolumeId>(attacher, termOf(attacher)).wake(ID);

        assertEquals(
                Map.of("trireme.io/detach-needs-proof", "true"),
                server.stored(VolumeAttachment.class).getFirst().getMetadata().getAnnotations());
    }

    @Test
    void guardOutlivesItsNode() throws InterruptedException {
        startGuarded();
        client.resource(Node.class).delete(node());
        reconcileChanges(0);

        assertEquals("kept", pass(35.5));
        assertEquals(List.of("a"), attachedNodes());
        assertEquals(List.of(), events);

        assertEquals("deleted", pass(0.25));
        assertEquals(List.of(), attachedNodes());
        assertEquals(
                Set.of(uid),
                FenceDeclaration.revokedIn(client.resource(Lease.class).require(LEASE)));
    }

    @Test
    void leaseWithoutARevokedGuardGoesWithTheLastPodOfItsDeletedNode() throws InterruptedException {
        start();
        client.resource(Node.class).delete(node());
        renew(17, uid);

        assertEquals("kept", pass(19.75));
        assertEquals("deleted", pass(0.25));
        assertEquals(List.of(), server.stored(Lease.class));
    }

    @Test
    void deletedNodeWithoutAGuardKeepsItsVolumeAndTheEventsGiveTheRemedy()
            throws InterruptedException {
        startGuarded();
        guarded.clear();
        client.resource(Node.class).delete(node());
        renew(17, uid);
        assertStays(
                "its Node was deleted, and the machine could still write its volumes. Once the machine is off, delete the pod with --force, and then its VolumeAttachments");

        forceDelete(server.stored(Pod.class).getFirst());
        addReplacementOnOtherNode();

        assertEquals(List.of("a"), attachedNodes());
        assertTrue(
                events.getLast()
                        .endsWith("kubectl delete volumeattachment " + ID.attachmentName("a")),
                events::toString);
    }

    @Test
    void releasedVolumeMovesAtOnceAlthoughItsNodeReportsItAgain() throws InterruptedException {
        startGuarded();
        assertEquals("deleted, tainted", pass(35.75));

        reportInUse(VOLUME);
        addReplacementOnOtherNode();

        assertEquals(List.of("b"), attachedNodes());
    }

    @Test
    void proofOutlivesARenewalThatFollowsTheRevocation() throws InterruptedException {
        startGuarded();
        pass(35.5);
        now = now.plus(TICK);
        loop.runDueTimers();

        guarded.clear();
        revoked.add(uid);
        renew(17);

        assertEquals(List.of(), attachedNodes());
    }

    @Test
    void newPodOnTheOldNodeCancelsTheRelease() throws InterruptedException {
        startGuarded();
        pass(35.75);
        Pod next = addReplacement("a");
        reportInUse(VOLUME);
        assertEquals(List.of("a"), attachedNodes());

        forceDelete(next);

        assertEquals(List.of("a"), attachedNodes());
    }

    @Test
    void newPodThatTheCacheHasNotSeenKeepsAReleasedVolume() throws InterruptedException {
        startGuarded();
        pass(35.75);
        reportInUse(VOLUME);
        var steps = new ManualLoop<CsiVolumeId>(attacher, termOf(attacher));
        awaitCaches();
        steps.wake(ID);
        awaitCaches();
        assertEquals(List.of(), node().getStatus().getVolumesAttached());
        informers.close();
        addReplacement("a");

        steps.wake(ID);

        assertEquals(1, server.stored(VolumeAttachment.class).size());
    }

    @ParameterizedTest
    @ValueSource(strings = {"true", "false"})
    void restoredLeaseMovesNothingUntilItIsRenewed(String driverRevokes)
            throws InterruptedException {
        driver.getMetadata().setAnnotations(Map.of(VolumeProof.ANNOTATION, driverRevokes));
        start();
        guarded.add(uid);
        renew(17, uid);

        restore();
        assertStays(RESTORED);

        renew(17, uid);
        assertEquals("deleted, tainted", pass(20));
    }

    @Test
    void restoredRevocationWaitsForTheNodeAndItsVolumeForANewReport() throws InterruptedException {
        startGuarded();
        pass(35.5);
        now = now.plus(TICK);
        loop.runDueTimers();

        restore();
        assertEquals("kept, tainted", pass(60));
        assertTrue(events.getLast().endsWith(RESTORED), events::toString);
        assertEquals(List.of(), outOfService());

        guarded.clear();
        revoked.add(uid);
        renew(17);
        assertEquals("deleted, tainted", pass(0.25));
        assertEquals(List.of("a"), attachedNodes());
        reportInUse(OTHER_VOLUME);
        assertEquals(List.of(), attachedNodes());
    }

    private boolean isReleased() {
        return server.stored(VolumeAttachment.class)
                .getFirst()
                .getMetadata()
                .getAnnotations()
                .containsKey(FencedVolumes.RELEASED);
    }

    private void startGuarded() throws InterruptedException {
        describeAttachment(Map.of("trireme.io/detach-needs-proof", "true"));
        startWithoutRevokingDriver();
        guarded.add(uid);
        renew(32, uid);
    }

    private void describeAttachment(Map<String, String> annotations) {
        described.getStatus().setVolumesAttached(List.of(new AttachedVolume("", VOLUME)));
        server.add(
                new VolumeAttachmentBuilder()
                        .withNewMetadata()
                        .withName(ID.attachmentName("a"))
                        .withAnnotations(annotations)
                        .endMetadata()
                        .withNewSpec()
                        .withNodeName("a")
                        .withNewSource()
                        .withPersistentVolumeName("pv")
                        .endSource()
                        .endSpec()
                        .withNewStatus()
                        .withAttached(true)
                        .endStatus()
                        .build());
    }

    private void reportInUse(String name) throws InterruptedException {
        Node _ =
                client.resource(Node.class)
                        .updateStatus(
                                node().edit()
                                        .editStatus()
                                        .withVolumesInUse(name)
                                        .endStatus()
                                        .build());
    }

    private void addReplacementOnOtherNode() {
        Node other = TestObjects.node("b");
        other.getMetadata().setAnnotations(Map.of(CsiVolumeId.CONTROLLER_MANAGED, "true"));
        server.add(other);
        addReplacement("b");
    }

    private Pod addReplacement(String node) {
        return server.add(
                pod.edit()
                        .editMetadata()
                        .withUid("next")
                        .endMetadata()
                        .editSpec()
                        .withNodeName(node)
                        .endSpec()
                        .build());
    }

    private void forceDelete(Pod stored) throws InterruptedException {
        assertTrue(
                client.resource(Pod.class)
                        .delete(stored, DeleteOptions.DEFAULT.withGracePeriodSeconds(0)));
    }

    /** Runs the attach/detach controller until it writes no more. No time passes. */
    private List<String> attachedNodes() throws InterruptedException {
        var steps = new ManualLoop<CsiVolumeId>(attacher, termOf(attacher));
        for (long seen = 0; seen != server.revision(); ) {
            seen = server.revision();
            awaitCaches();
            steps.wake(ID);
        }
        return server.stored(VolumeAttachment.class).stream()
                .map(one -> one.getSpec().getNodeName())
                .toList();
    }

    private void startWithoutRevokingDriver() throws InterruptedException {
        driver.getMetadata().setAnnotations(Map.of());
        start();
    }

    private List<String> outOfService() {
        return Tolerations.taints(node()).stream()
                .filter(taint -> taint.getKey().equals(FencedPods.OUT_OF_SERVICE))
                .map(taint -> taint.getValue() + ":" + taint.getEffect())
                .toList();
    }

    private void assertStays(String reason) throws InterruptedException {
        assertEquals("kept", pass(60));
        assertEquals(
                List.of("FailoverImpossible: The pod cannot move if its node is lost: " + reason),
                events);
    }

    private LeaderTerm termOf(ControlLoop actor) {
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
        String account = ControllerAccounts.findUser(actor.name()).orElseThrow();
        return new LeaderTerm(client.impersonating(account), recorder, () -> now, () -> now);
    }

    private void newLeader() throws InterruptedException {
        loop = new ManualLoop<>(controller, termOf(controller));
        loop.wake("a");
    }

    private void write(int seconds, String... pods) throws InterruptedException {
        Lease lease = client.resource(Lease.class).require(LEASE);
        lease.getSpec().setRenewTime(now.atZone(ZoneOffset.UTC));
        new FenceDeclaration(
                        Duration.ofSeconds(seconds), new TreeSet<>(List.of(pods)), revoked, guarded)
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
                + (server.stored(Node.class).stream()
                                .map(Tolerations::taints)
                                .allMatch(List::isEmpty)
                        ? ""
                        : ", tainted");
    }

    private void reconcileChanges(long since) throws InterruptedException {
        for (long seen = since; seen != server.revision(); ) {
            seen = server.revision();
            awaitCaches();
            loop.wake("a");
        }
    }

    private void awaitCaches() {
        await().pollInterval(Duration.ofMillis(1))
                .atMost(Duration.ofMinutes(1))
                .until(() ->
                        caches.nodes().list().equals(server.stored(Node.class))
                                && caches.nodeLeases().list().equals(server.stored(Lease.class))
                                && caches.pods().list().equals(server.stored(Pod.class))
                                && attachments
                                        .list()
                                        .equals(server.stored(VolumeAttachment.class)));
    }

    private Node node() {
        return server.stored(Node.class).getFirst();
    }

    private void restore() throws InterruptedException {
        Lease lease = client.resource(Lease.class).require(LEASE);
        Revocations.markRestored(lease);
        Lease _ = client.resource(Lease.class).update(lease);
        awaitCaches();
        events.clear();
        newLeader();
    }
}
