package io.trireme.node.kubelet.worker;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.StandardOpenOption.APPEND;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeCondition;
import io.fabric8.kubernetes.api.model.NodeStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.api.model.node.v1.RuntimeClass;
import io.trireme.api.pod.Amounts;
import io.trireme.api.pod.PodOrigin;
import io.trireme.api.pod.PodStates;
import io.trireme.api.status.ApiStatus;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiClientException;
import io.trireme.client.ObjectKey;
import io.trireme.client.PatchType;
import io.trireme.client.json.ObjectCodec;
import io.trireme.client.lease.FenceDeclaration;
import io.trireme.node.AgentWatch;
import io.trireme.node.cri.v1.Cri;
import io.trireme.node.kubelet.CloudConfig;
import io.trireme.node.kubelet.KubeletConfig;
import io.trireme.node.kubelet.KubeletPolicy;
import io.trireme.node.kubelet.device.TestDevicePlugin;
import io.trireme.node.kubelet.device.TestDraDriver;
import io.trireme.node.kubelet.dra.v1alpha1.DraHealthApi.DeviceHealth;
import io.trireme.node.kubelet.eviction.EvictionConfig;
import io.trireme.node.kubelet.fence.WatchdogSource;
import io.trireme.node.kubelet.image.ImageFiles;
import io.trireme.node.kubelet.image.ImageGcConfig;
import io.trireme.node.kubelet.pod.NodeState;
import io.trireme.node.kubelet.pod.PodFootprint;
import io.trireme.node.kubelet.pod.Sysctls;
import io.trireme.node.kubelet.pod.Termination;
import io.trireme.node.kubelet.reference.FakeNode;
import io.trireme.node.kubelet.runtime.RuntimeMonitor;
import io.trireme.node.kubelet.shutdown.ShutdownConfig;
import io.trireme.node.kubelet.status.Machine;
import io.trireme.node.kubelet.status.NodeStatusReporter;
import io.trireme.node.network.NetworkGate;
import io.trireme.node.network.PodRangeGate;

import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The workers and the node's status, between a fake API server and a runtime in memory. */
@Tag("linux")
final class PodWorkersTest {
    @TempDir Path root;
    private final Deque<Runnable> closers = new ArrayDeque<>();
    private FakeNode node = new FakeNode();
    private InMemoryRuntime runtime;
    private NetworkGate network = NetworkGate.OPEN;
    private final Map<String, Quantity> machineCapacity =
            new TreeMap<>(
                    Map.of(
                            "cpu",
                            new Quantity("2"),
                            "memory",
                            new Quantity("1Gi"),
                            "pods",
                            new Quantity("10")));
    private CloudConfig cloud = CloudConfig.NONE;
    private RuntimeMonitor monitor;
    private PodWorkers workers;
    private NodeStatusReporter reporter;

    @BeforeEach
    void createRuntime() throws IOException {
        Files.createDirectories(root.resolve("cgroup"));
        Files.createDirectories(root.resolve("manifests"));
        runtime = new InMemoryRuntime(root.resolve("cgroup"));
    }

    @AfterEach
    void stop() {
        stopKubelet();
        node.close();
    }

    private void stopKubelet() {
        while (!closers.isEmpty()) {
            closers.pop().run();
        }
    }

    private static ConditionFactory await() {
        return Awaitility.await().atMost(Duration.ofMinutes(1)).pollInterval(Duration.ofMillis(20));
    }

    private void start() {
        var config =
                new KubeletConfig(
                        root,
                        root.resolve("log/pods"),
                        Optional.empty(),
                        "cluster.local",
                        Optional.empty(),
                        Map.of(),
                        List.of(),
                        10,
                        10250,
                        cloud);
        var policy =
                new KubeletPolicy(
                        Optional.of(root.resolve("manifests")),
                        EvictionConfig.parse(
                                new EvictionConfig.Flags("memory.available<100Mi", "", "", ""),
                                Duration.ZERO,
                                Duration.ZERO),
                        Amounts.of(
                                Map.of(
                                        "cpu",
                                        new Quantity("100m"),
                                        "memory",
                                        new Quantity("24Mi"))),
                        new ImageGcConfig(100, 80, Duration.ZERO, Duration.ZERO),
                        new ShutdownConfig(Duration.ZERO, Duration.ZERO),
                        new Sysctls(List.of()),
                        Optional.empty(),
                        WatchdogSource.NONE,
                        ImageFiles.NONE);
        var machine = new Machine(machineCapacity, Machine.read(root, 10).info());
        var capacity = Amounts.of(machine.capacity());
        var allocatable = machine.capacityLess(policy.unallocatable(capacity));
        var informer = node.context.informers().informer(Node.class);
        node.context.informers().drop(Pod.class, PodFootprint::trim);
        monitor = new RuntimeMonitor(runtime.client(), node.context.metrics());
        reporter =
                new NodeStatusReporter(
                        config,
                        node.context,
                        runtime.client(),
                        monitor,
                        informer,
                        machine,
                        allocatable);
        workers =
                new PodWorkers(
                        config,
                        node.context,
                        runtime.client(),
                        monitor,
                        new NodeView(
                                policy,
                                capacity,
                                allocatable,
                                root.resolve("cgroup"),
                                informer,
                                reporter,
                                network),
                        Optional.empty());
        monitor.start(workers::runtimeChanged, reporter::wake);
        workers.start();
        reporter.start();
        closers.addAll(List.of(reporter::close, workers::close, monitor::close));
    }

    private void writeManifest(String name, String container) throws IOException {
        Files.writeString(
                root.resolve("manifests/" + name),
                "metadata: {name: %s}\nspec: {containers: [{name: %s, image: 'app:1'}]}"
                        .formatted(name, container));
    }

    private void create(String name, String qosClass) {
        await().until(() -> !node.server.stored(Node.class).isEmpty());
        node.server.add(
                FakeNode.parse(
                        Pod.class,
                        "{`metadata`:{`namespace`:`ns`,`name`:`%s`},`spec`:{`nodeName`:`n1`,`containers`:[{`name`:`a`,`image`:`app:1`,`resources`:{`requests`:{`cpu`:`1`}}}]},`status`:{`phase`:`Pending`,`qosClass`:`%s`}}"
                                .formatted(name, qosClass)));
    }

    private Pod awaitPod(String name, Predicate<Pod> wanted) {
        return await().until(
                        () ->
                                node.server.stored(Pod.class).stream()
                                        .filter(pod -> pod.getMetadata().getName().equals(name))
                                        .filter(wanted)
                                        .findAny(),
                        Optional::isPresent)
                .orElseThrow();
    }

    private List<String> files(String directory) throws IOException {
        try (var entries = Files.list(root.resolve(directory))) {
            return entries.map(entry -> entry.getFileName().toString()).toList();
        }
    }

    private NodeStatus awaitCondition(String type, String status) {
        return await().until(
                        () -> reporter.node().getStatus(),
                        found ->
                                found.getConditions().stream()
                                        .anyMatch(one ->
                                                one.getType().equals(type)
                                                        && one.getStatus().equals(status)));
    }

    /** The node lifecycle controller does that when the node misses its heartbeats. */
    @Test
    void podMarkedNotReadyIsReportedReadyAgainDespiteRejectedWrites() throws InterruptedException {
        start();
        create("web", "Burstable");
        Pod pod = awaitPod("web", PodStates::ready);
        Thread test = Thread.currentThread();
        var rejections = new AtomicInteger(2);
        node.server.intercept(call -> {
            if (Thread.currentThread() != test
                    && call.pathAndQuery().contains("/pods/web/status")
                    && rejections.getAndDecrement() > 0) {
                throw new ApiClientException(ApiStatus.tooManyRequests("busy"));
            }
        });
        PodStates.condition(pod, "Ready").orElseThrow().setStatus("False");

        var _ =
                node.context
                        .client()
                        .resource(Pod.class)
                        .patchStatus(
                                ObjectKey.of(pod),
                                PatchType.MERGE,
                                Map.of(
                                        "status",
                                        Map.of("conditions", pod.getStatus().getConditions())));

        awaitPod("web", PodStates::ready);
        assertTrue(rejections.get() < 0);
    }

    @Test
    void containersWaitForTheNetworkGate() {
        var wake = new AtomicReference<Runnable>();
        var questions = new AtomicInteger();
        var open = new AtomicBoolean();
        network =
                new NetworkGate() {
                    @Override
                    public void update(Pod pod, List<String> addresses, Runnable worker) {
                        wake.set(worker);
                    }

                    @Override
                    public boolean mayStart(String podUid, boolean isStatic) {
                        questions.incrementAndGet();
                        return open.get();
                    }
                };
        start();
        create("web", "Burstable");
        awaitPod("web", pod -> pod.getStatus().getPodIP() != null);
        await().until(() -> {
            wake.get().run();
            return questions.get() > 3;
        });
        assertEquals(0, runtime.containerCount());

        open.set(true);
        wake.get().run();

        awaitPod("web", PodStates::ready);
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void podOutsideTheNodesNewRangeGetsANewSandboxUnlessAnotherNetworkOwnsIt() throws Exception {
        Files.createFile(
                Files.createDirectories(root.resolve("ipam/trireme")).resolve("10.244.0.5"));
        network = PodRangeGate.open(NetworkGate.OPEN, root.resolve("ipam"), node.context);
        start();
        create("web", "Burstable");
        awaitPod("web", PodStates::ready);
        runtime.nextAddress = "192.0.2.5";
        writeManifest("foreign", "a");
        awaitPod("foreign-n1", PodStates::ready);
        runtime.nextAddress = "10.244.7.2";
        Files.createFile(root.resolve("ipam/trireme/10.244.7.2"));
        runtime.calls.clear();

        changePodRange();

        awaitPod(
                "web",
                pod -> PodStates.ready(pod) && "10.244.7.2".equals(pod.getStatus().getPodIP()));
        assertEquals(List.of("stop web/a 30s", "start web/a"), runtime.calls);
        assertEquals(
                1, node.events.stream().filter(event -> event.contains("PodCIDRChanged")).count());
    }

    private void changePodRange() throws InterruptedException {
        var _ =
                node.client
                        .resource(Node.class)
                        .patch(
                                ObjectKey.clusterScoped("n1"),
                                PatchType.MERGE,
                                Map.of("spec", Map.of("podCIDR", "10.244.7.0/24")));
    }

    @Test
    void podThatANewRangeInterruptsDoesNotSucceedByExitCodeZero() throws Exception {
        Files.createFile(
                Files.createDirectories(root.resolve("ipam/trireme")).resolve("10.244.0.5"));
        network = PodRangeGate.open(NetworkGate.OPEN, root.resolve("ipam"), node.context);
        start();
        awaitCondition("Ready", "True");
        for (String policy : List.of("Never", "OnFailure")) {
            node.server.add(
                    FakeNode.parse(
                            Pod.class,
                            """
                            {`metadata`:{`namespace`:`ns`,`name`:`%1$s`},`status`:{`phase`:`Pending`},
                             `spec`:{`nodeName`:`n1`,`restartPolicy`:`%1$s`,`containers`:[{`name`:`a`,`image`:`app:1`}]}}\
                            """
                                    .formatted(policy)));
            awaitPod(policy, PodStates::ready);
        }
        runtime.nextAddress = "10.244.7.2";

        changePodRange();

        var status = awaitPod("Never", PodStates::finished).getStatus();
        assertEquals("Failed", status.getPhase());
        assertTrue(
                status.getConditions().stream()
                        .anyMatch(one -> one.getType().equals("DisruptionTarget")));
        awaitPod(
                "OnFailure",
                pod -> PodStates.ready(pod) && "10.244.7.2".equals(pod.getStatus().getPodIP()));
    }

    @Test
    void primaryAddressHasTheNodesFamilyUnlessThePodReportedAnother() throws Exception {
        runtime.nextAddress = "fd00::5,10.244.0.5";
        start();
        create("web", "Burstable");
        Pod pod = awaitPod("web", PodStates::ready);
        assertEquals("10.244.0.5", pod.getStatus().getPodIP());

        stopKubelet();
        pod.getStatus().setPodIP("fd00::5");
        pod.getStatus().setPodIPs(pod.getStatus().getPodIPs().reversed());
        pod.getStatus().setHostIP(null);
        var _ = node.client.resource(Pod.class).updateStatus(pod);
        node.context.metrics().removeMatching((_, _) -> true);
        await().until(() ->
                node.context.informer(AgentWatch.OWN_PODS).list().getFirst().getStatus().getHostIP()
                        == null);
        start();

        assertEquals(
                "fd00::5",
                awaitPod("web", one -> one.getStatus().getHostIP() != null).getStatus().getPodIP());
    }

    private void resize(String name, String cpu) throws InterruptedException {
        var _ =
                node.client
                        .resource(Pod.class)
                        .patch(
                                new ObjectKey("ns", name),
                                PatchType.MERGE,
                                FakeNode.parse(
                                        JsonNode.class,
                                        "{`spec`:{`containers`:[{`name`:`a`,`image`:`app:1`,`resources`:{`requests`:{`cpu`:`%s`}}}]}}"
                                                .formatted(cpu)));
    }

    private static boolean isDeferred(Pod pod) {
        return PodStates.condition(pod, "PodResizePending")
                .filter(condition -> "Deferred".equals(condition.getReason()))
                .isPresent();
    }

    @Test
    void resizeBeforeAContainersFirstStartMustFitTheNode() throws Exception {
        machineCapacity.put("cpu", new Quantity("3"));
        start();
        create("first", "Burstable");
        awaitPod("first", PodStates::ready);
        runtime.sandboxesFail = true;
        create("second", "Burstable");
        awaitPod("second", pod -> pod.getStatus().getStartTime() != null);

        resize("second", "2");

        awaitPod("second", PodWorkersTest::isDeferred);
    }

    @Test
    void acceptedResizeCountsBeforeTheApiShowsIt() throws Exception {
        machineCapacity.put("cpu", new Quantity("4"));
        start();
        for (String name : List.of("first", "second")) {
            create(name, "Burstable");
            awaitPod(name, PodStates::ready);
        }
        node.server.intercept(call -> {
            if (call.pathAndQuery().contains("/pods/first/status")) {
                throw new ApiClientException(ApiStatus.tooManyRequests("busy"));
            }
        });
        resize("first", "2");
        await().until(() ->
                workers.findPod(new ObjectKey("ns", "first"))
                        .orElseThrow()
                        .getStatus()
                        .getAllocatedResources()
                        .equals(Map.of("cpu", new Quantity("2"))));

        resize("second", "2");

        awaitPod("second", PodWorkersTest::isDeferred);
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void staticPodHasAMirrorThatFollowsItAndIsRecreated() throws Exception {
        writeManifest("web", "a");
        start();
        Pod mirror = awaitPod("web-n1", PodStates::ready);
        var owner = mirror.getMetadata().getOwnerReferences().getFirst();
        assertEquals(reporter.node().getMetadata().getUid(), owner.getUid());
        assertTrue(owner.getController());
        assertEquals(
                PodOrigin.nodeUid(mirror),
                workers.findPod(ObjectKey.of(mirror)).orElseThrow().getMetadata().getUid());

        assertTrue(node.client.resource(Pod.class).delete(mirror));
        awaitPod(
                "web-n1",
                pod ->
                        !pod.getMetadata().getUid().equals(mirror.getMetadata().getUid())
                                && PodStates.ready(pod));
        assertEquals(List.of("start web-n1/a"), runtime.calls);

        Files.delete(root.resolve("manifests/web"));
        await().until(() -> node.server.stored(Pod.class).isEmpty());
        assertEquals(0, runtime.containerCount());
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void staticPodsNeedNoApiServerAndFollowChangesMadeWhileTheAgentWasDown() throws Exception {
        node.becomeUnreachable();
        writeManifest("kept", "a");
        writeManifest("changed", "old");
        start();
        await().until(() -> runtime.calls.size() == 2);
        stop();
        runtime.calls.clear();
        writeManifest("changed", "new");

        node = new FakeNode();
        node.becomeUnreachable();
        start();
        await().until(() -> workers.pods().stream().filter(PodStates::ready).count() == 2);
        assertEquals(List.of("stop changed-n1/old 30s", "start changed-n1/new"), runtime.calls);
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void staticPodOutlivesARestartWhileItsManifestIsUnreadable() throws Exception {
        writeManifest("fixed", "a");
        writeManifest("removed", "a");
        start();
        Pod mirror = awaitPod("fixed-n1", PodStates::ready);
        awaitPod("removed-n1", PodStates::ready);
        stopKubelet();
        runtime.calls.clear();
        Files.delete(root.resolve("manifests/removed"));
        Files.writeString(root.resolve("manifests/fixed"), "\n# café", ISO_8859_1, APPEND);

        node.context.metrics().removeMatching((_, _) -> true);
        start();

        await().until(() -> node.events.toString().contains("{fixed=the file is not valid UTF-8"));
        assertEquals(List.of(), runtime.calls, "the unreadable file may define either pod");

        writeManifest("fixed", "a");

        await().until(() ->
                node.server.stored(Pod.class).size() == 1 && runtime.containerCount() == 1);
        await().until(() -> workers.findPod(ObjectKey.of(mirror)).isPresent());
        assertEquals(List.of("stop removed-n1/a 30s"), runtime.calls);
        assertEquals(
                mirror.getMetadata().getUid(),
                awaitPod("fixed-n1", PodStates::ready).getMetadata().getUid());
    }

    @Test
    void podWithALeakedTaskIsRemovedAfterADeletionWhileTheAgentWasDown() throws Exception {
        start();
        create("web", "Burstable");
        String uid = awaitPod("web", PodStates::ready).getMetadata().getUid();
        stop();
        Path cgroup = root.resolve("cgroup/memory/kubepods/burstable/pod" + uid);
        runtime.leakTasks(cgroup);

        node = new FakeNode();
        start();

        await().until(() -> runtime.containerCount() == 0 && Files.notExists(cgroup));
    }

    @Test
    void evictedPodFailsAsADisruptionAndLosesItsContainersLogsAndLinks() throws Exception {
        Files.createDirectories(
                root.resolve("log/pods/ns_left-over_00000000-0000-0000-0000-000000000001/a"));
        start();
        create("web", "Burstable");
        Pod pod = awaitPod("web", PodStates::ready);
        await().ignoreExceptions()
                .until(() -> files("log/containers"), List.of("web_ns_a-c2.log")::equals);
        assertEquals(
                root.resolve("log/pods/ns_web_" + pod.getMetadata().getUid() + "/a/0.log"),
                Files.readSymbolicLink(root.resolve("log/containers/web_ns_a-c2.log")));

        assertTrue(
                workers.control()
                        .terminate(pod, Termination.underPressure("low", Duration.ofSeconds(5))));
        Pod failed = awaitPod("web", PodStates::finished);
        assertEquals(
                List.of("Failed", "Evicted", "low"),
                List.of(
                        failed.getStatus().getPhase(),
                        failed.getStatus().getReason(),
                        failed.getStatus().getMessage()));
        assertEquals(
                "TerminationByKubelet",
                PodStates.condition(failed, "DisruptionTarget").orElseThrow().getReason());
        assertEquals(List.of("start web/a", "stop web/a 5s"), runtime.calls);
        await().until(() ->
                runtime.containerCount() == 0
                        && files("log/pods").isEmpty()
                        && files("log/containers").isEmpty());
        assertEquals(List.of(), workers.control().activePods());
    }

    @Test
    void evictedPodWhoseDriverIsAbsentFreesItsSpaceAndIsNoVictimAgain() throws Exception {
        start();
        create("web", "Burstable");
        Pod pod = awaitPod("web", PodStates::ready);
        Path directory = root.resolve("pods").resolve(pod.getMetadata().getUid());
        Path scratch =
                Files.createDirectories(
                        directory.resolve("volumes/kubernetes.io~empty-dir/scratch"));
        Files.createFile(scratch.resolve("large"));
        Path record = addVolumeOfAnAbsentDriver(pod);

        assertTrue(
                workers.control().terminate(pod, Termination.underPressure("low", Duration.ZERO)));

        await().until(() ->
                node.events.stream()
                        .anyMatch(event -> event.matches(".*FailedUnmount.*absent.io.*")));
        assertEquals(List.of(), workers.control().activePods());
        assertTrue(Files.notExists(scratch));
        assertEquals(0, runtime.containerCount());
        assertTrue(Files.exists(record));
    }

    @Test
    void fencedPodGetsItsTerminalPhaseOnlyWhenItsVolumesAreReleased() throws Exception {
        start();
        create("web", "Burstable");
        Pod pod = awaitPod("web", PodStates::ready);
        Path record = addVolumeOfAnAbsentDriver(pod);
        // A revocation puts the pod under the fence without starting an enforcer.
        Lease lease = FakeNode.parse(Lease.class, "{`metadata`:{}}");
        FenceDeclaration.NONE.revoke(List.of(pod.getMetadata().getUid())).writeTo(lease);
        workers.fence().prepare(lease).run();

        assertTrue(workers.control().terminate(pod, Termination.forShutdown(Duration.ZERO)));
        await().until(() ->
                node.events.stream().filter(event -> event.contains("FailedUnmount")).count() > 1);
        assertEquals(
                "Running",
                PodStates.phase(
                        awaitPod(
                                "web",
                                one ->
                                        one.getStatus()
                                                        .getContainerStatuses()
                                                        .getFirst()
                                                        .getState()
                                                        .getTerminated()
                                                != null)));

        Files.delete(record);
        awaitPod("web", PodStates::finished);
    }

    private Path addVolumeOfAnAbsentDriver(Pod pod) throws IOException {
        Path records = root.resolve("pods", pod.getMetadata().getUid(), "csi-volumes");
        return Files.writeString(
                Files.createDirectories(records).resolve("pv.json"),
                """
                {"driver": "absent.io", "handle": "h", "name": "pv", "inline": false,
                 "block": false, "attached": false, "published": true}\
                """);
    }

    @Test
    void pressureShowsInTheNodeAndRejectsBestEffortPods() throws IOException {
        start();
        NodeStatus status = awaitCondition("MemoryPressure", "False");
        assertEquals(
                Map.of(
                        "cpu",
                        new Quantity("1900m"),
                        "memory",
                        new Quantity("900Mi"),
                        "pods",
                        new Quantity("10")),
                status.getAllocatable());
        reporter.update(_ -> new NodeState(new TreeSet<>(Set.of("MemoryPressure")), false));
        awaitCondition("MemoryPressure", "True");
        await().until(() ->
                node.events.contains(
                        "Normal NodeHasInsufficientMemory: Node n1 status is now: NodeHasInsufficientMemory"));

        create("best-effort", "BestEffort");
        create("burstable", "Burstable");
        assertEquals(
                "Pod was rejected: The node had condition: [MemoryPressure]. ",
                awaitPod("best-effort", PodStates::finished).getStatus().getMessage());
        awaitPod("burstable", PodStates::ready);
        assertEquals(
                String.valueOf(1000 << 20),
                Files.readString(root.resolve("cgroup/memory/kubepods/memory.limit_in_bytes")));
    }

    @Test
    void staticPodRunsAgainAfterACanceledShutdown() throws Exception {
        writeManifest("web", "a");
        start();
        awaitPod("web-n1", PodStates::ready);
        reporter.update(state -> new NodeState(state.pressure(), true));
        awaitCondition("Ready", "False");
        List<Pod> active = workers.control().activePods();
        assertTrue(
                workers.control()
                        .terminate(
                                active.getFirst(),
                                Termination.forShutdown(Duration.ofSeconds(10))));
        assertTrue(workers.control().awaitTerminated(active, Duration.ofMinutes(1)));
        assertTrue(workers.control().awaitReported(active, Duration.ofMinutes(1)));
        assertEquals(
                "Terminated", node.server.stored(Pod.class).getFirst().getStatus().getReason());
        create("late", "Burstable");
        assertEquals("NodeShutdown", awaitPod("late", PodStates::finished).getStatus().getReason());

        reporter.update(_ -> NodeState.NORMAL);
        workers.restartStaticPods();
        assertNull(
                awaitPod("web-n1", pod -> PodStates.active(pod) && PodStates.ready(pod))
                        .getStatus()
                        .getReason());
        assertEquals(
                List.of("start web-n1/a", "stop web-n1/a 10s", "start web-n1/a"), runtime.calls);
    }

    @Test
    void podGetsItsDevicesAndEndsOnlyWhenItsClaimIsUnprepared() throws Exception {
        start();
        var loops = node.context.eventLoops();
        try (var plugin = new TestDevicePlugin(root, loops, "test.io/nic", "a", "b!");
                var driver = new TestDraDriver(root, loops, "test.io")) {
            plugin.register();
            await().until(
                            () ->
                                    awaitCondition("Ready", "True")
                                            .getAllocatable()
                                            .get("test.io/nic"),
                            new Quantity("1")::equals);
            Pod pod =
                    node.server.add(
                            FakeNode.parse(
                                    Pod.class,
                                    """
                                    {`metadata`:{`namespace`:`ns`,`name`:`web`},`status`:{`phase`:`Pending`},
                                     `spec`:{`nodeName`:`n1`,`resourceClaims`:[{`name`:`r`,`resourceClaimName`:`c`}],
                                      `containers`:[{`name`:`a`,`image`:`app:1`,`resources`:{
                                       `limits`:{`test.io/nic`:`1`},`claims`:[{`name`:`r`}]}}]}}\
                                    """));
            node.server.add(TestDraDriver.claim("c", "gpu0", pod.getMetadata().getUid()));
            awaitPod("web", PodStates::ready);
            assertEquals("/dev/a", runtime.created.getFirst().getDevices(0).getHostPath());
            assertEquals("test.io/gpu=a", runtime.created.getFirst().getCdiDevices(0).getName());

            driver.report(
                    "a", DeviceHealth.newBuilder().setMessage("too hot").setTimeoutSeconds(3600));
            awaitPod(
                    "web",
                    one ->
                            one.getStatus()
                                    .getContainerStatuses()
                                    .getFirst()
                                    .getAllocatedResourcesStatus()
                                    .toString()
                                    .contains("too hot"));

            driver.error = "busy";
            assertTrue(
                    workers.control()
                            .terminate(pod, Termination.forShutdown(Duration.ofSeconds(1))));
            String event =
                    "Warning FailedUnprepareDynamicResources: DRA driver test.io, ResourceClaim c: NodeUnprepareResources failed: busy";
            await().until(() -> node.events.contains(event));
            assertEquals("Running", workers.pods().getFirst().getStatus().getPhase());
            driver.error = "";
            awaitPod("web", PodStates::finished);
            assertEquals(List.of(), files("pods"));
        }
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void evictedPodStaysDownAcrossARestartWhileUnpreparingFails() throws Exception {
        runtime.sandboxesFail = true;
        start();
        awaitCondition("Ready", "True");
        try (var driver = new TestDraDriver(root, node.context.eventLoops(), "test.io")) {
            Pod pod =
                    node.server.add(
                            FakeNode.parse(
                                    Pod.class,
                                    """
                                    {`metadata`:{`namespace`:`ns`,`name`:`web`},`status`:{`phase`:`Pending`},
                                     `spec`:{`nodeName`:`n1`,`resourceClaims`:[{`name`:`r`,`resourceClaimName`:`c`}],
                                      `containers`:[{`name`:`a`,`image`:`app:1`,`resources`:{`claims`:[{`name`:`r`}]}}]}}\
                                    """));
            node.server.add(TestDraDriver.claim("c", "gpu0", pod.getMetadata().getUid()));
            await().until(() -> node.events.toString().contains("FailedCreatePodSandBox"));
            driver.error = "busy";
            assertTrue(workers.control().terminate(pod, Termination.overLimit("too large")));
            Pod evicted = awaitPod("web", one -> "Evicted".equals(one.getStatus().getReason()));
            assertEquals("Pending", evicted.getStatus().getPhase());

            stopKubelet();
            node.context.metrics().removeMatching((_, _) -> true);
            runtime.sandboxesFail = false;
            driver.error = "";
            start();

            assertEquals("Evicted", awaitPod("web", PodStates::finished).getStatus().getReason());
            assertEquals(List.of(), runtime.calls);
        }
    }

    @Test
    void hugePagesReduceAllocatableMemoryAndAreLimited() throws IOException {
        machineCapacity.put("hugepages-2Mi", new Quantity("100Mi"));
        machineCapacity.put("hugepages-1Gi", new Quantity("0"));
        Path hugetlb = Files.createDirectory(root.resolve("cgroup/hugetlb"));
        writeManifest("web", "a, resources: {limits: {memory: 10Mi, hugepages-2Mi: 4Mi}}");
        start();
        String uid = PodOrigin.nodeUid(awaitPod("web-n1", PodStates::ready));

        assertEquals(
                new Quantity("800Mi"),
                awaitCondition("Ready", "True").getAllocatable().get("memory"));
        assertEquals(
                List.of(
                        Cri.HugepageLimit.newBuilder()
                                .setPageSize("2MB")
                                .setLimit(4 << 20)
                                .build()),
                runtime.created.getFirst().getLinux().getResources().getHugepageLimitsList());
        assertEquals(
                "4194304",
                Files.readString(
                        hugetlb.resolve(
                                "kubepods/burstable/pod" + uid, "hugetlb.2MB.limit_in_bytes")));
    }

    @Test
    void nodeReportsTheRuntimesFeatures() {
        start();
        NodeStatus status = awaitCondition("Ready", "True");
        assertTrue(status.getFeatures().getSupplementalGroupsPolicy());
        assertEquals("runc", status.getRuntimeHandlers().getFirst().getName());
    }

    @ParameterizedTest
    @CsvSource({"runc, Enabled", "runsc, Disabled"})
    void mountIsRecursivelyReadOnlyIfThePodsRuntimeHandlerCanDoThat(
            String handler, String reported) {
        node.server.add(
                FakeNode.parse(
                        RuntimeClass.class,
                        "{`metadata`:{`name`:`c`},`handler`:`" + handler + "`}"));
        start();
        await().until(() -> !node.server.stored(Node.class).isEmpty());
        node.server.add(
                FakeNode.parse(
                        Pod.class,
                        """
                        {`metadata`:{`namespace`:`ns`,`name`:`web`},`status`:{`phase`:`Pending`,`qosClass`:`BestEffort`},
                         `spec`:{`nodeName`:`n1`,`runtimeClassName`:`c`,`volumes`:[{`name`:`v`,`emptyDir`:{}}],`containers`:[{`name`:`a`,`image`:`app:1`,
                          `volumeMounts`:[{`name`:`v`,`mountPath`:`/v`,`readOnly`:true,`recursiveReadOnly`:`IfPossible`}]}]}}
                        """));

        var status =
                awaitPod("web", PodStates::ready).getStatus().getContainerStatuses().getFirst();

        assertEquals(reported, status.getVolumeMounts().getFirst().getRecursiveReadOnly());
        assertEquals(
                reported.equals("Enabled"),
                runtime.created.getFirst().getMounts(0).getRecursiveReadOnly());
    }

    @Test
    void exitOfAContainerIsCountedOnce() throws InterruptedException {
        start();
        create("web", "Burstable");
        awaitPod("web", PodStates::ready);

        runtime.client().stopContainer("c2", Duration.ZERO);

        awaitPod(
                "web",
                pod ->
                        PodStates.ready(pod)
                                && pod.getStatus()
                                                .getContainerStatuses()
                                                .getFirst()
                                                .getRestartCount()
                                        == 1);
        String series =
                "kubelet_terminated_containers_total{container_type=\"container\",exit_code=\"0\",reason=\"\"}";
        assertEquals(1, node.context.metrics().counter(series).getCount());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void deletedNodeStaysDeletedOnlyInACloud(boolean external) throws InterruptedException {
        cloud = new CloudConfig(external, Optional.empty(), List.of());
        start();
        awaitCondition("Ready", "True");

        assertTrue(node.client.resource(Node.class).delete(reporter.node()));

        await().during(Duration.ofMillis(300))
                .until(() -> {
                    reporter.wake();
                    return node.server.stored(Node.class).isEmpty() == external;
                });
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void staticPodPreemptsAPodOfAFullNode() throws IOException {
        start();
        create("web", "Burstable");
        awaitPod("web", PodStates::ready);
        Files.writeString(
                root.resolve("manifests/big"),
                "metadata: {name: big}\nspec: {containers: [{name: a, image: 'app:1', resources: {requests: {cpu: 1}}}]}");
        awaitPod("big-n1", PodStates::ready);
        assertEquals("Preempting", awaitPod("web", PodStates::finished).getStatus().getReason());
        assertEquals(List.of("start web/a", "stop web/a 30s", "start big-n1/a"), runtime.calls);
    }

    @Test
    void criticalPodThatIsTooLargePreemptsNothing() {
        start();
        create("web", "Burstable");
        awaitPod("web", PodStates::ready);
        String more =
                IntStream.range(0, 256)
                        .mapToObj(i -> ",{`name`:`c" + i + "`,`image`:`app:1`}")
                        .collect(Collectors.joining());
        node.server.add(
                FakeNode.parse(
                        Pod.class,
                        """
                        {`metadata`:{`namespace`:`ns`,`name`:`wide`},`status`:{`phase`:`Pending`},
                         `spec`:{`nodeName`:`n1`,`priority`:2000001000,`priorityClassName`:`system-node-critical`,
                          `containers`:[{`name`:`a`,`image`:`app:1`,`resources`:{`requests`:{`cpu`:`1`}}}%s]}}\
                        """
                                .formatted(more)));

        assertEquals("PodTooLarge", awaitPod("wide", PodStates::finished).getStatus().getReason());
        assertEquals(List.of("start web/a"), runtime.calls);
    }

    @Test
    void leaseBecomesShortWhenTheControllerAsksForIt() throws InterruptedException {
        start();
        Callable<List<Integer>> durations =
                () ->
                        node.server.stored(Lease.class).stream()
                                .map(lease -> lease.getSpec().getLeaseDurationSeconds())
                                .toList();
        await().until(durations, List.of(40)::equals);
        var _ =
                node.client
                        .resource(Node.class)
                        .patch(
                                ObjectKey.clusterScoped("n1"),
                                PatchType.MERGE,
                                Map.of(
                                        "metadata",
                                        Map.of(
                                                "annotations",
                                                Map.of("trireme.io/lease-duration-seconds", "8"))));
        await().until(durations, List.of(8)::equals);
    }

    @Test
    void nodeThatCannotCreateCgroupsNamesTheCause() throws Exception {
        Files.createFile(root.resolve("cgroup/cpu"));
        start();
        create("web", "Burstable");
        await().until(() -> monitor.sandboxFailures() > 0);

        // A new failure is tolerated for 30 s, but not on a node that has the condition.
        stopKubelet();
        node.context.metrics().removeMatching((_, _) -> true);
        Node stored = node.server.stored(Node.class).getFirst();
        stored.getStatus()
                .getConditions()
                .add(
                        new NodeCondition(
                                null,
                                null,
                                "",
                                "KubeletSandboxUnavailable",
                                "True",
                                "SandboxUnavailable"));
        var _ = node.client.resource(Node.class).updateStatus(stored);
        start();

        await().until(() ->
                awaitCondition("SandboxUnavailable", "True")
                        .toString()
                        .contains("cannot create a pod's cgroup"));
    }

    @Test
    void oomKillThatOnlyTheKernelCountedIsReported() throws IOException {
        start();
        create("web", "Burstable");
        String uid = awaitPod("web", PodStates::ready).getMetadata().getUid();

        Path cgroup = Files.createDirectories(root.resolve("cgroup/kubepods/burstable/pod" + uid));
        Files.writeString(cgroup.resolve("memory.events"), "oom_kill 1\n");
        runtime.killContainers();

        awaitPod("web", pod -> pod.getStatus().toString().contains("reason=OOMKilled"));
    }

    @Test
    void rejectedPodIsCachedWithoutItsAnnotationsAndKeepsThemInTheApi() throws Exception {
        start();
        awaitCondition("Ready", "True");
        node.server.add(
                FakeNode.parse(
                        Pod.class,
                        """
                        {`metadata`:{`namespace`:`ns`,`name`:`wide`,`annotations`:{`a`:`b`}},`status`:{`phase`:`Pending`},
                         `spec`:{`nodeName`:`n1`,`containers`:[%s]}}\
                        """
                                .formatted(
                                        IntStream.range(0, 257)
                                                .mapToObj(i ->
                                                        "{`name`:`c" + i + "`,`image`:`app:1`}")
                                                .collect(Collectors.joining(",")))));
        Pod rejected = awaitPod("wide", PodStates::finished);
        assertEquals("PodTooLarge", rejected.getStatus().getReason());
        await().until(() -> workers.pods().getFirst().getMetadata().getAnnotations().isEmpty());

        rejected.getStatus().setReason("Changed");
        var _ = node.client.resource(Pod.class).updateStatus(rejected);

        awaitPod("wide", pod -> "PodTooLarge".equals(pod.getStatus().getReason()));
        ApiCall lastWrite =
                node.server.calls().stream()
                        .filter(call -> call.pathAndQuery().contains("/pods/wide/status"))
                        .toList()
                        .getLast();
        assertEquals(
                Map.of("a", "b"),
                ObjectCodec.read(lastWrite.body(), Pod.class).getMetadata().getAnnotations());
        assertEquals(List.of(), runtime.calls);
    }
}
