package io.trireme.node.kubelet.fence;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.trireme.client.DeleteOptions;
import io.trireme.client.ObjectKey;
import io.trireme.client.lease.FenceDeclaration;
import io.trireme.common.loop.Wakeup;
import io.trireme.node.kubelet.pod.PodAction;
import io.trireme.node.kubelet.reference.FakeNode;
import io.trireme.node.lease.LeaseHolder;
import io.trireme.node.lease.LeaseTiming;
import io.trireme.node.lease.NodeLease;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;

/** The gate before a fenced pod's starts, with a real enforcer and a fake API server. */
@Tag("linux")
final class NodeFenceTest {
    private static final List<PodAction> START = List.of(new PodAction.RunSandbox(0));
    private static final ObjectKey LEASE = new ObjectKey("kube-node-lease", "n1");
    private static final LeaseTiming FAST =
            new LeaseTiming(Duration.ofSeconds(8), Duration.ofSeconds(1), Duration.ofMinutes(1));

    @TempDir private Path root;
    private final FakeNode node = new FakeNode();
    private Pod pod;
    private String uid;
    private Enforcer enforcer;
    private NodeFence fence;
    private final FakeVolumes volumes = new FakeVolumes();
    private WatchdogSource watchdogs = WatchdogSource.NONE;
    private volatile Node own = nodeWithFence("off");

    @BeforeEach
    void start() {
        pod = node.server.add(podOwnedBy("StatefulSet", true));
        uid = pod.getMetadata().getUid();
    }

    private void open() {
        enforcer = new Enforcer(root.resolve("run"), root.resolve("cgroup"), Optional.empty());
        fence =
                new NodeFence(
                        node.context,
                        root.resolve("kubelet"),
                        enforcer,
                        new NodeGuard(volumes, watchdogs, () -> Optional.of(own)),
                        () -> {});
        fence.start();
    }

    @AfterEach
    void stop() {
        fence.close();
        await().atMost(Duration.ofMinutes(1))
                .until(() -> enforcer.supervise(Map.of()).isEmpty() && !enforcer.isStarted());
        node.close();
    }

    @Test
    void nodeWithoutFencedPodsWritesAndStartsNothing() throws Exception {
        open();
        fence.withdraw(uid);

        assertEquals(FenceDeclaration.NONE, renew());
        assertTrue(mayStart());
        assertEquals(LeaseTiming.STANDARD, fence.adjust(LeaseTiming.STANDARD));
        assertArrayEquals(new String[0], root.toFile().list());
    }

    @Test
    void podStartsOnlyOnceItIsOnDiskAndDeclared() throws Exception {
        open();
        fence.request(pod);
        assertFalse(mayStart());

        awaitDeclared();

        assertEquals(uid + "\n", Files.readString(root.resolve("kubelet/fenced-pods")));
        assertTrue(mayStart());
    }

    @Test
    void renewalAfterAnUnconfirmedOneGetsMoreTime() throws Exception {
        open();
        fence.request(pod);
        awaitDeclared();

        var _ = fence.prepare(node.client.resource(Lease.class).require(LEASE));
        assertEquals(Duration.ofSeconds(6), fence.adjust(LeaseTiming.STANDARD).timeout());

        renew();
        assertEquals(Duration.ofSeconds(3), fence.adjust(LeaseTiming.STANDARD).timeout());
    }

    @Test
    void validLeaseDoesNotStartAPodThatTheApiHasReplaced() throws Exception {
        open();
        fence.request(pod);
        awaitDeclared();

        deletePod();
        assertFalse(mayStart());
        node.server.add(FakeNode.pod("uid-2", "`nodeName`:`n1`"));
        assertFalse(mayStart());
    }

    @Test
    void podOnDiskStaysFencedAfterARebootUntilItsWithdrawalIsStored() throws Exception {
        Files.writeString(
                Files.createDirectories(root.resolve("kubelet")).resolve("fenced-pods"),
                "\uFEFF" + uid + " \r\n\r\n");
        open();

        fence.withdraw(uid);
        assertFalse(mayStart());

        assertEquals(FenceDeclaration.NONE, renew());
        assertTrue(mayStart());
    }

    @Test
    void revocationHoldsUntilThePodIsGoneFromTheNodeAndTheApi() throws Exception {
        open();
        fence.request(pod);
        awaitDeclared();
        var leases = node.client.resource(Lease.class);
        Lease lease = leases.require(LEASE);
        FenceDeclaration.of(lease).revoke(List.of(uid)).writeTo(lease);
        Lease _ = leases.update(lease);

        fence.end(uid);
        assertEquals(Set.of(uid), renew().revoked());
        assertEquals(Set.of(uid), renew().revoked());
        assertFalse(mayStart());

        deletePod();
        await().atMost(Duration.ofMinutes(1)).until(() -> renew().isEmpty());
    }

    @Test
    void handoverLastsUntilTheNextAgentHasShortenedTheEnforcersDeadline() throws Exception {
        open();
        fence.request(pod);
        awaitDeclared();
        handOver();

        fence.close();

        open();
        FenceDeclaration first =
                await().atMost(Duration.ofMinutes(1)).until(this::renew, next -> !next.isEmpty());

        assertTrue(first.stopWithin().toSeconds() > 17, first::toString);
        await().atMost(Duration.ofMinutes(1)).until(() -> renew().stopWithin().toSeconds() == 17);
        assertTrue(enforcersSecondsLeft() <= 17);
    }

    @Test
    void podThatAnotherBootDeclaredWaitsForItsDeadlineAcrossAnAgentRestart() throws Exception {
        var own = LeaseHolder.ofThisMachine("192.0.2.1");
        var lease = new NodeLease(node.client, "n1", InstantSource.system());
        lease.renew(
                "node-uid",
                FAST,
                sent -> {
                    new LeaseHolder("other", own.machine(), own.address(), "other").writeTo(sent);
                    new FenceDeclaration(
                                    Duration.ofMinutes(15),
                                    new TreeSet<>(Set.of(uid)),
                                    new TreeSet<>())
                            .writeTo(sent);
                    return () -> {};
                });
        open();
        lease.renew(
                "node-uid",
                FAST,
                fence.andThen(sent -> {
                    own.writeTo(sent);
                    return () -> {};
                }));
        fence.close();

        open();
        fence.request(pod);
        awaitDeclared();

        assertFalse(mayStart());
        assertTrue(renew().stopWithin().toSeconds() > 800);
    }

    @Test
    void guardOutlastsTheAgentAndEndsWithTheSetting() throws Exception {
        openGuarded();
        assertEquals(Duration.ofSeconds(32), awaitGuarded().stopWithin());

        fence.close();
        open();
        assertTrue(fence.forVolumes().isGuarded(uid));
        fence.request(pod);
        own = nodeWithFence("off");

        eventually(() -> renew().guarded().isEmpty() && isWatchdogStopped());
        assertEquals(0, volumes.attempts.get());
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void revokedPodKeepsTheWatchdogRunningUntilItsVolumesAreUnstaged() throws Exception {
        volumes.held = true;
        openGuarded();
        var leases = node.client.resource(Lease.class);
        Lease lease = leases.require(LEASE);
        FenceDeclaration.of(lease).revoke(List.of(uid)).writeTo(lease);
        Lease _ = leases.update(lease);
        fence.end(uid);
        deletePod();

        eventually(() -> renew().revoked().contains(uid) && volumes.attempts.get() > 1);
        assertFalse(isWatchdogStopped());
        assertFalse(fence.forVolumes().mayStage(uid));

        volumes.held = false;
        eventually(() -> renew().isEmpty() && isWatchdogStopped());
    }

    @Test
    void shutdownStopsTheWatchdogAndStillLetsThePodMove() throws Exception {
        openGuarded();

        fence.shutDown();

        eventually(this::isWatchdogStopped);
        assertEquals(Set.of(uid), renew().guarded());
        assertFalse(mayStart());
    }

    @Test
    void handoverStopsTheWatchdogUntilTheNextAgentRuns() throws Exception {
        openGuarded();

        handOver();

        assertEquals(Set.of(), renew().guarded());
        fence.close();
        eventually(this::isWatchdogStopped);

        open();
        fence.request(pod);
        awaitGuarded();
        assertFalse(isWatchdogStopped());
        assertEquals(0, volumes.attempts.get());
    }

    @Test
    void leavingEndsTheGuardsOfADeadAgent() throws Exception {
        openGuarded();
        fence.close();
        assertFalse(isWatchdogStopped());

        GuardFiles.clear(root.resolve("run"));

        eventually(this::isWatchdogStopped);
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void agentThatCannotHandOverUnstagesBeforeItStops() throws Exception {
        openGuarded();

        fence.handOver();

        assertEquals(1, volumes.attempts.get());
        eventually(this::isWatchdogStopped);
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void diskThatAnUnfencedPodSharesEndsTheGuard() throws Exception {
        openGuarded();

        volumes.shared = Optional.of("pv");

        eventually(() -> renew().guarded().isEmpty() && isWatchdogStopped());
        assertTrue(
                node.events.getFirst().endsWith("also uses its volume pv"), node.events::toString);
    }

    @Test
    void podRunsUnguardedOnANodeWithoutAWatchdog() throws Exception {
        own = nodeWithFence("watchdog");
        open();
        fence.request(pod);

        eventually(() -> !node.events.isEmpty());
        awaitDeclared();

        assertTrue(node.events.getFirst().matches("Warning FenceUnguarded: .*no watchdog"));
        assertEquals(Set.of(), renew().guarded());
        assertTrue(mayStart());
    }

    @ParameterizedTest
    @CsvSource({"DaemonSet,true", "StatefulSet,false"})
    @Execution(ExecutionMode.CONCURRENT)
    void podThatNothingWouldCreateElsewhereHasNoGuard(String kind, boolean controller)
            throws Exception {
        openGuarded();

        Pod changed = podOwnedBy(kind, controller);
        changed.getMetadata().setUid(uid);
        fence.request(changed);

        eventually(() -> renew().guarded().isEmpty() && isWatchdogStopped());
    }

    private static Pod podOwnedBy(String kind, boolean controller) {
        Pod owned = FakeNode.pod("uid-1", "`nodeName`:`n1`");
        owned.getMetadata()
                .getOwnerReferences()
                .add(
                        FakeNode.parse(
                                OwnerReference.class,
                                "{`kind`:`%s`,`controller`:%s}".formatted(kind, controller)));
        return owned;
    }

    private static Node nodeWithFence(String setting) {
        return FakeNode.parse(
                Node.class,
                "{`metadata`:{`annotations`:{`trireme.io/node-fence`:`" + setting + "`}}}");
    }

    /** The watchdog is a plain file. */
    private void openGuarded() throws IOException {
        var watchdog =
                new Watchdog(Files.createFile(root.resolve("watchdog")), Duration.ofSeconds(15));
        watchdogs = () -> watchdog;
        own = nodeWithFence("watchdog");
        open();
        fence.request(pod);
        awaitGuarded();
    }

    private void handOver() throws Exception {
        var handover =
                new FutureTask<>(() -> {
                    fence.handOver();
                    return true;
                });
        Thread.startVirtualThread(handover);
        eventually(() -> renew().stopWithin().toSeconds() == 90 && enforcersSecondsLeft() > 17);
        assertTrue(handover.get());
    }

    private FenceDeclaration awaitGuarded() {
        return await().atMost(Duration.ofMinutes(1))
                .until(this::renew, next -> next.guarded().contains(uid));
    }

    private boolean isWatchdogStopped() throws IOException {
        return Files.readString(root.resolve("watchdog")).endsWith("V");
    }

    private static void eventually(Callable<Boolean> condition) {
        await().atMost(Duration.ofMinutes(1)).until(condition);
    }

    private long enforcersSecondsLeft() throws IOException {
        var reader = new Enforcer(root.resolve("run"), root.resolve("cgroup"), Optional.empty());
        return (reader.readDeadlines().get(uid) - Uptime.millis()) / 1000;
    }

    private void deletePod() throws InterruptedException {
        boolean _ =
                node.client
                        .resource(Pod.class)
                        .delete(pod, DeleteOptions.DEFAULT.withGracePeriodSeconds(0));
    }

    private boolean mayStart() throws InterruptedException {
        return new PodFence(fence, node.context, new Wakeup()).restrict(pod, START).equals(START);
    }

    private void awaitDeclared() {
        await().atMost(Duration.ofMinutes(1)).until(() -> renew().pods().contains(uid));
    }

    private FenceDeclaration renew() throws InterruptedException {
        new NodeLease(node.client, "n1", InstantSource.system()).renew("node-uid", FAST, fence);
        return FenceDeclaration.of(node.client.resource(Lease.class).require(LEASE));
    }
}
