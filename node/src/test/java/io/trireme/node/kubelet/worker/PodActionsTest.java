package io.trireme.node.kubelet.worker;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.EphemeralContainer;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.trireme.common.loop.Wakeup;
import io.trireme.node.cri.ContainerRuntime;
import io.trireme.node.cri.CriException;
import io.trireme.node.cri.v1.Cri;
import io.trireme.node.kubelet.CloudConfig;
import io.trireme.node.kubelet.KubeletConfig;
import io.trireme.node.kubelet.cgroup.PodCgroups;
import io.trireme.node.kubelet.config.ContainerConfigs;
import io.trireme.node.kubelet.device.DeviceManager;
import io.trireme.node.kubelet.env.ContainerEnvironment;
import io.trireme.node.kubelet.image.ImagePuller;
import io.trireme.node.kubelet.image.NodeCredentials;
import io.trireme.node.kubelet.image.PullRecords;
import io.trireme.node.kubelet.pod.ContainerInstance;
import io.trireme.node.kubelet.pod.HugePages;
import io.trireme.node.kubelet.pod.PodAction;
import io.trireme.node.kubelet.pod.PodContainer;
import io.trireme.node.kubelet.pod.PodSituation;
import io.trireme.node.kubelet.pod.ResourceLimits;
import io.trireme.node.kubelet.pod.RuntimePod;
import io.trireme.node.kubelet.pod.SandboxInstance;
import io.trireme.node.kubelet.reference.FakeNode;
import io.trireme.node.kubelet.volume.VolumeManager;
import io.trireme.node.network.NetworkGate;
import io.trireme.node.task.Tasks;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

@Tag("linux")
final class PodActionsTest {
    @TempDir Path root;
    private final FakeNode node = new FakeNode();
    private final Tasks tasks = new Tasks();
    private final Pod pod =
            FakeNode.pod(
                    "u",
                    "`containers`:[{`name`:`app`,`image`:`app`,`volumeMounts`:[{`name`:`v`,`mountPath`:`/v`}]}],`volumes`:[{`name`:`v`,`configMap`:{`name`:`c`}}]");
    private final List<String> settingsAtStart = new ArrayList<>();
    private PodStatusWriter statusWriter;
    private PodActions actions;
    private Cri.ContainerConfig created;
    private Cri.PodSandboxConfig sandboxConfig;

    @BeforeEach
    void open() throws InterruptedException {
        pod.setStatus(new PodStatus());
        node.put(ConfigMap.class, "c", "`data`:{`setting`:`first`}");
        var context = node.context;
        var runtime =
                (ContainerRuntime)
                        Proxy.newProxyInstance(
                                getClass().getClassLoader(),
                                new Class<?>[] {ContainerRuntime.class},
                                (_, method, arguments) -> respond(method.getName(), arguments));
        statusWriter = new PodStatusWriter(context, context.informers().informer(Pod.class));
        var parts =
                new WorkerParts(
                        new KubeletConfig(
                                root,
                                root,
                                Optional.empty(),
                                "cluster.local",
                                Optional.empty(),
                                Map.of(),
                                List.of(),
                                1,
                                0,
                                CloudConfig.NONE),
                        context,
                        runtime,
                        null,
                        null,
                        node.objects,
                        new VolumeManager(
                                root.resolve("pods"), context, node.objects, FakeNode.ALLOCATABLE),
                        new DeviceManager(root, context, DeviceManager.Timeouts.DEFAULT, () -> {}),
                        new HugePages(List.of()),
                        new UserNamespaces(root, root),
                        new ContainerEnvironment(context, node.objects, FakeNode.ALLOCATABLE),
                        new ContainerConfigs(root, 1 << 30, List.of()),
                        new PodCgroups(
                                root.resolve("cgroup"), ResourceLimits.of(1000, 0, 0), () -> false),
                        new PodFiles(root.resolve("files"), root.resolve("logs")),
                        new ImagePuller(
                                runtime,
                                node.objects,
                                new NodeCredentials(root, List.of()),
                                new PullRecords(root, runtime, false),
                                Optional.empty()),
                        null,
                        statusWriter,
                        NetworkGate.OPEN,
                        null);
        actions = new PodActions(parts, null, tasks, new Wakeup());
        node.objects.track(pod);
        await().until(() ->
                context.informers().unsynced().isEmpty() && !node.changedPods.isEmpty());
    }

    @AfterEach
    void close() {
        tasks.close();
        statusWriter.close();
        node.close();
    }

    private Object respond(String call, Object[] arguments) throws IOException {
        return switch (call) {
            case "findImage" ->
                    Optional.of(
                            Cri.Image.newBuilder()
                                    .setId("id of " + arguments[0])
                                    .addRepoTags((String) arguments[0])
                                    .build());
            case "images" -> List.of();
            case "createContainer" -> {
                created = (Cri.ContainerConfig) arguments[1];
                sandboxConfig = (Cri.PodSandboxConfig) arguments[2];
                yield "id";
            }
            case "containerStats" ->
                    List.of(
                            usingMemory("id", 2000),
                            usingMemory("other", 500),
                            usingMemory("foreign", 9000));
            case "startContainer" -> settingsAtStart.add(setting());
            default -> throw new CriException(CriException.Kind.OTHER, "Unknown", call + " failed");
        };
    }

    private static Cri.ContainerStats usingMemory(String id, long bytes) {
        return Cri.ContainerStats.newBuilder()
                .setAttributes(Cri.ContainerAttributes.newBuilder().setId(id))
                .setMemory(
                        Cri.MemoryUsage.newBuilder()
                                .setWorkingSetBytes(Cri.UInt64Value.newBuilder().setValue(bytes)))
                .build();
    }

    private static ContainerInstance running(String id) {
        var status =
                Cri.ContainerStatus.newBuilder()
                        .setId(id)
                        .setState(Cri.ContainerState.CONTAINER_RUNNING);
        return new ContainerInstance(status.build(), "s", Duration.ZERO);
    }

    private String setting() throws IOException {
        return Files.readString(root.resolve("pods/u/volumes/kubernetes.io~configmap/v/setting"));
    }

    private void execute(List<ContainerInstance> instances, PodAction... plan)
            throws IOException, InterruptedException {
        var sandbox = new SandboxInstance("s", 0, true, List.of("10.244.0.5"));
        var runtime = new RuntimePod(List.of(sandbox), instances);
        actions.execute(
                new PodSituation(pod, runtime, actions.progress(Map.of(), Optional.empty())),
                List.of(plan));
    }

    private void start(int attempt) throws IOException, InterruptedException {
        execute(List.of(), new PodAction.Start(PodContainer.of(pod).getFirst(), attempt, attempt));
    }

    @Test
    void containerThatIsNeverSeenRunningRestartsWithTheCorrectedConfigMap() throws Exception {
        start(0);
        node.changedPods.clear();
        node.put(ConfigMap.class, "c", "`data`:{`setting`:`corrected`}");
        await().until(() -> !node.changedPods.isEmpty());

        start(1);

        assertEquals(List.of("first", "corrected"), settingsAtStart);
    }

    @Test
    void volumesAreRefreshedWhileTheCgroupCannotBeWritten() throws Exception {
        Files.createFile(root.resolve("cgroup"));

        assertThrows(IOException.class, () -> execute(List.of(running("id"))));

        assertEquals("first", setting());
    }

    @Test
    void unusedVolumeIsSetUpOnlyWhenAnEphemeralContainerMountsIt() throws Exception {
        pod.getSpec()
                .getVolumes()
                .add(FakeNode.parse(Volume.class, "{`name`:`spare`,`configMap`:{`name`:`late`}}"));
        start(0);
        assertEquals("app", created.getMetadata().getName());

        pod.getSpec()
                .getEphemeralContainers()
                .add(
                        FakeNode.parse(
                                EphemeralContainer.class,
                                "{`name`:`debug`,`image`:`app`,`volumeMounts`:[{`name`:`spare`,`mountPath`:`/s`}]}"));
        var debug = new PodAction.Start(PodContainer.of(pod).getLast(), 0, 0);
        execute(List.of(), debug);
        assertEquals("app", created.getMetadata().getName());

        node.put(ConfigMap.class, "late", "`data`:{`k`:`1`}");
        await().ignoreExceptions()
                .until(() -> node.objects.findConfigMap("ns", "late").isPresent());
        actions.retryNow();
        execute(List.of(), debug);
        assertEquals("1", Files.readString(Path.of(created.getMounts(0).getHostPath(), "k")));
    }

    @Test
    void fileThatCannotBeWrittenIsTheContainersWaitingReason() throws Exception {
        Files.createFile(root.resolve("logs"));

        start(0);

        var problem = actions.progress(Map.of(), Optional.empty()).waiting().get("app");
        assertEquals("CreateContainerConfigError", problem.reason());
        assertEquals("Warning Failed: Error: " + problem.message(), node.events.getLast());
    }

    @Test
    void memoryLimitIsNotLoweredBelowTheUsage() throws Exception {
        pod.getSpec()
                .getContainers()
                .getFirst()
                .setResources(
                        FakeNode.parse(ResourceRequirements.class, "{`limits`:{`memory`:`1000`}}"));
        execute(List.of(), new PodAction.Resize(PodContainer.of(pod).getFirst(), "id"));
        assertEquals(
                Optional.of(
                        "attempting to set container \"app\" memory limit (1000) below current usage (2000)"),
                actions.progress(Map.of(), Optional.empty()).resizeError());
    }

    @Test
    void podsMemoryLimitIsNotLoweredBelowTheUsageOfItsContainersTogether() throws Exception {
        pod.getSpec()
                .setResources(
                        FakeNode.parse(ResourceRequirements.class, "{`limits`:{`memory`:`2200`}}"));
        execute(
                List.of(running("id"), running("other")),
                new PodAction.Resize(PodContainer.of(pod).getFirst(), "id"));
        assertEquals(
                Optional.of("attempting to set pod memory limit (2200) below current usage (2500)"),
                actions.progress(Map.of(), Optional.empty()).resizeError());
    }

    @Test
    void imageVolumeIsAReadOnlyMountOfItsImage() throws Exception {
        pod.getSpec()
                .getVolumes()
                .add(FakeNode.parse(Volume.class, "{`name`:`i`,`image`:{`reference`:`model:1`}}"));
        pod.getSpec()
                .getContainers()
                .getFirst()
                .getVolumeMounts()
                .add(
                        FakeNode.parse(
                                VolumeMount.class,
                                "{`name`:`i`,`mountPath`:`/model`,`subPath`:`weights`}"));
        start(0);
        assertEquals(
                Cri.Mount.newBuilder()
                        .setContainerPath("/model")
                        .setImage(Cri.ImageSpec.newBuilder().setImage("id of model:1"))
                        .setImageSubPath("weights")
                        .setReadonly(true)
                        .build(),
                created.getMounts(1));
    }

    @Test
    void runtimeLearnsTheOverheadApartFromTheContainersResources() throws Exception {
        pod.getSpec().setOverhead(Map.of("memory", new Quantity("100")));
        pod.getSpec()
                .getContainers()
                .getFirst()
                .setResources(
                        FakeNode.parse(ResourceRequirements.class, "{`limits`:{`memory`:`1000`}}"));
        start(0);
        assertEquals(100, sandboxConfig.getLinux().getOverhead().getMemoryLimitInBytes());
        assertEquals(1000, sandboxConfig.getLinux().getResources().getMemoryLimitInBytes());
    }

    @Test
    void sandboxThatCannotBeStoppedGivesAnEvent() {
        assertThrows(CriException.class, () -> execute(List.of(), new PodAction.StopSandbox("s")));

        assertEquals(
                List.of(
                        "Warning FailedKillPod: error killing pod: rpc error: code = Unknown desc = stopSandbox failed"),
                node.events);
    }

    @Test
    void hostsFileThatAContainerEnlargedIsWrittenAgain() throws Exception {
        start(0);
        Path hosts = root.resolve("files/u/etc-hosts");
        String written = Files.readString(hosts);
        Files.writeString(hosts, written + "more");

        start(1);

        assertEquals(written, Files.readString(hosts));
    }
}
