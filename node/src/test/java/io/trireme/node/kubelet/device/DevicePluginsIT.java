package io.trireme.node.kubelet.device;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.NodeStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.trireme.node.cri.v1.Cri;
import io.trireme.node.kubelet.device.v1.PodResourcesApi.GetRequest;
import io.trireme.node.kubelet.device.v1.PodResourcesListerGrpc;
import io.trireme.node.kubelet.deviceplugin.v1beta1.DevicePluginApi;
import io.trireme.node.kubelet.deviceplugin.v1beta1.DevicePluginApi.ContainerResponse;
import io.trireme.node.kubelet.deviceplugin.v1beta1.DevicePluginApi.Empty;
import io.trireme.node.kubelet.env.ContainerConfigException;
import io.trireme.node.kubelet.plugin.PluginException;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

@Tag("linux")
final class DevicePluginsIT {
    private static final String GPU = "test.io/gpu";
    private static final String NONE_LEFT =
            "device plugin test.io/gpu: not enough healthy, unused devices: requested 1, available 0";

    @TempDir Path root;
    private final DeviceNode node = new DeviceNode();
    private final NodeStatus status = new NodeStatus();
    private TestDevicePlugin plugin;

    @BeforeEach
    void start() throws InterruptedException {
        node.start(root);
        startPlugin();
    }

    @AfterEach
    void stop() {
        plugin.close();
        node.close();
    }

    private void startPlugin() throws InterruptedException {
        plugin = new TestDevicePlugin(root, node.loops, GPU, "a", "b", "c");
        plugin.register();
        awaitAdvertised(GPU, "3 of 3");
    }

    private void restartWithoutPlugin() {
        plugin.close();
        node.start(root);
    }

    private void awaitAdvertised(String resource, String expected) {
        DeviceNode.await()
                .untilAsserted(() -> {
                    node.devices.advertise(status);
                    assertEquals(
                            expected,
                            status.getAllocatable().get(resource)
                                    + " of "
                                    + status.getCapacity().get(resource));
                });
    }

    private static String container(String name, String resource, int count) {
        return "`name`:`%s`,`resources`:{`limits`:{`%s`:`%d`}}".formatted(name, resource, count);
    }

    private Pod pod(String name, int count) {
        return node.pod(name, "`containers`:[{" + container("app", GPU, count) + "}]");
    }

    private String devices(Pod pod, String container) throws InterruptedException {
        return node.configure(pod, container).getDevicesList().stream()
                .map(device -> device.getHostPath().replace("/dev/", ""))
                .collect(Collectors.joining());
    }

    private String run(Pod pod) throws InterruptedException {
        assertEquals("", node.prepare(pod));
        return devices(pod, "app");
    }

    @Test
    void racingPodsNeverShareADevice() throws Exception {
        var pods = IntStream.range(0, 12).mapToObj(i -> pod("p" + i, 1)).toList();
        var starts =
                pods.stream()
                        .<Callable<String>>map(pod -> () -> node.prepare(pod) + devices(pod, "app"))
                        .toList();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            assertEquals(
                    List.of("a", "b", "c"),
                    threads.invokeAll(starts).stream()
                            .map(Future::resultNow)
                            .filter(result -> !result.equals(NONE_LEFT))
                            .sorted()
                            .toList());
        }
    }

    @Test
    void allocationsOutliveTheAgentAndThePlugin() throws Exception {
        Pod first = pod("first", 2);
        Pod second = pod("second", 1);
        Pod third = pod("third", 1);
        plugin.preferred = List.of("c");
        assertEquals("ca", run(first));

        node.start(root);
        assertFalse(Files.exists(plugin.socket.path()));
        plugin.close();
        awaitAdvertised(GPU, "0 of 3");
        assertEquals("ca", devices(first, "app"));
        assertEquals("device plugin test.io/gpu: not connected", node.prepare(second));

        startPlugin();
        assertEquals("ca", run(first));
        assertEquals("b", run(second));
        assertEquals(NONE_LEFT, node.prepare(third));
        node.devices.release(first);
        assertEquals("a", run(third));
    }

    @Test
    void initContainersPassTheirDevicesOnAndSidecarsDoNot() throws Exception {
        Pod pod =
                node.pod(
                        "p",
                        "`initContainers`:[{%s},{%s,`restartPolicy`:`Always`}],`containers`:[{%s}]"
                                .formatted(
                                        container("init", GPU, 2),
                                        container("side", GPU, 1),
                                        container("app", GPU, 1)));
        plugin.preferred = List.of("b", "c");
        assertEquals("c", run(pod));
        assertEquals("bc", devices(pod, "init"));
        assertEquals("b", devices(pod, "side"));
        assertEquals("a", run(pod("other", 1)));
    }

    @Test
    void duplicateUnhealthyAndUnknownIdsAreNotAllocated() throws Exception {
        assertEquals("a", run(pod("first", 1)));
        plugin.report(List.of("a", "b!", "b", "", "c", "c", "d"));
        awaitAdvertised(GPU, "3 of 4");
        plugin.preferred = List.of("a", "b", "x", "d", "d");
        assertEquals("dc", run(pod("second", 2)));
    }

    @Test
    void responseReachesTheContainerWhoseOwnVariablesWin() throws Exception {
        plugin.responses =
                List.of(
                        ContainerResponse.newBuilder()
                                .putEnvs("OWN", "plugin")
                                .putEnvs("GPUS", "a")
                                .putAnnotations("k", "v")
                                .addMounts(
                                        DevicePluginApi.Mount.newBuilder()
                                                .setHostPath("/h")
                                                .setContainerPath("/c")
                                                .setReadOnly(true))
                                .addCdiDevices(
                                        DevicePluginApi.CdiDevice.newBuilder()
                                                .setName("test.io/gpu=a"))
                                .build());
        node.containerd = "1.6.20~ds1";
        Pod pod = pod("p", 1);
        assertEquals("a", run(pod));

        var config = node.configure(pod, "app");
        assertEquals(
                List.of("OWN=pod", "GPUS=a"),
                config.getEnvsList().stream()
                        .map(env -> env.getKey() + "=" + env.getValue())
                        .toList());
        assertEquals(Map.of("k", "v"), config.getAnnotationsMap());
        assertEquals(
                Cri.Mount.newBuilder()
                        .setHostPath("/h")
                        .setContainerPath("/c")
                        .setReadonly(true)
                        .build(),
                config.getMounts(0));
        assertEquals("test.io/gpu=a", config.getCdiDevices(0).getName());
        assertEquals(
                List.of(
                        "Warning UnsupportedField: The CDI devices of device plugins are ignored: they need containerd 1.7 or later, with enable_cdi = true"),
                node.api.events);
    }

    @Test
    void invalidResponsesAreRejected() throws Exception {
        assertRejected("0 responses for one container");
        assertRejected(
                "the invalid variable name \"A=B\"",
                ContainerResponse.newBuilder().putEnvs("A=B", ""));
        assertRejected(
                "the invalid host path \"\"",
                ContainerResponse.newBuilder()
                        .addMounts(DevicePluginApi.Mount.getDefaultInstance()));
        assertRejected(
                "the invalid annotation \"trireme.io/round\"",
                ContainerResponse.newBuilder().putAnnotations("trireme.io/round", "x"));
    }

    private void assertRejected(String why, ContainerResponse.Builder... responses)
            throws InterruptedException {
        plugin.responses = Stream.of(responses).map(ContainerResponse.Builder::build).toList();
        assertEquals("device plugin test.io/gpu: returned " + why, node.prepare(pod("p", 1)));
    }

    @ParameterizedTest
    @CsvSource({
        "v1alpha,test.io/x,x",
        "v1beta1,cpu,x",
        "v1beta1,kubernetes.io/x,x",
        "v1beta1,../x,x",
        "v1beta1,test.io/x,../x",
        "v1beta1,test.io/x,''"
    })
    void invalidRegistrationIsRejected(String version, String resource, String endpoint) {
        var rejection =
                assertThrows(
                        PluginException.class, () -> plugin.register(version, resource, endpoint));
        assertEquals(Status.Code.INVALID_ARGUMENT, rejection.code());
        node.devices.advertise(status);
        assertEquals(Set.of(GPU), status.getAllocatable().keySet());
    }

    @Test
    void pluginThatHangsAndDiesCostsOnlyItsPods() throws Exception {
        try (var threads = Executors.newVirtualThreadPerTaskExecutor();
                var nic = new TestDevicePlugin(root, node.loops, "test.io/nic", "n")) {
            nic.register();
            awaitAdvertised("test.io/nic", "1 of 1");
            plugin.hangs = true;
            Future<String> waiting = threads.submit(() -> node.prepare(pod("waiting", 1)));
            DeviceNode.await().until(() -> !plugin.calls.isEmpty());

            assertEquals(
                    "n",
                    run(
                            node.pod(
                                    "p",
                                    "`containers`:[{"
                                            + container("app", "test.io/nic", 1)
                                            + "}]")));
            assertFalse(waiting.isDone());

            plugin.close();
            assertTrue(
                    waiting.get().startsWith("device plugin test.io/gpu: rpc error"),
                    waiting.get());
            awaitAdvertised(GPU, "0 of 3");
        }
    }

    @Test
    void callThatHangsTimesOut() throws Exception {
        node.timeouts = new DeviceManager.Timeouts(Duration.ofMillis(500), Duration.ofMinutes(1));
        restartWithoutPlugin();
        startPlugin();
        plugin.hangs = true;
        String problem = node.prepare(pod("p", 1));
        assertTrue(problem.contains("test.io/gpu: rpc error: code = DeadlineExceeded"), problem);
    }

    @Test
    void pluginFromTheRegistryIsCalledBeforeEachStart() throws Exception {
        plugin.preStart = true;
        try (var _ =
                new TestRegistrar(root, plugin.socket, "DevicePlugin", "test.io/nic", "v1beta1")) {
            awaitAdvertised("test.io/nic", "3 of 3");
            Pod pod = node.pod("p", "`containers`:[{" + container("app", "test.io/nic", 1) + "}]");
            assertEquals(run(pod), devices(pod, "app"));
            assertEquals(List.of("allocate [a]", "preStart [a]", "preStart [a]"), plugin.calls);
        }
    }

    @Test
    void unreadableRecordStopsAllocationUntilItsPodIsGone() throws Exception {
        Pod first = pod("first", 1);
        assertEquals("a", run(first));
        Path file = Files.writeString(root.resolve("pods/first/devices.json"), "[{}]");
        restartWithoutPlugin();
        startPlugin();

        Pod second = pod("second", 1);
        assertTrue(node.prepare(second).contains("cannot read " + file));
        assertThrows(ContainerConfigException.class, () -> devices(first, "app"));
        assertEquals("", run(pod("plain", 0)));
        node.devices.release(first);
        assertEquals("a", run(second));
    }

    @Test
    void storedFormatIsRead() throws Exception {
        Pod pod = pod("p", 1);
        Files.writeString(
                Files.createDirectories(root.resolve("pods/p")).resolve("devices.json"),
                """
                [{"container":"app","resource":"test.io/gpu","ids":["b"],"preStart":false,
                  "response":"GhAKBi9kZXYvYhIGL2Rldi9i"}]\
                """);
        restartWithoutPlugin();
        assertEquals("b", devices(pod, "app"));
    }

    @Test
    void podResourcesApiReportsDevices() throws Exception {
        assertEquals("a", run(pod("p", 1)));
        pod("done", 0).getStatus().setPhase("Succeeded");
        var empty = Empty.getDefaultInstance();
        var request = GetRequest.newBuilder().setNamespace("ns");

        var pod = node.podResources(api -> api.get(request.setName("p").build())).getPod();
        var device = pod.getContainers(0).getDevices(0);
        assertEquals(GPU, device.getResourceName());
        assertEquals(List.of("a"), device.getIdsList());
        assertEquals(1, device.getTopology().getNodes(0).getId());
        assertEquals(List.of(pod), node.podResources(api -> api.list(empty)).getPodsList());
        var alpha =
                PodResourcesListerGrpc.getListMethod().toBuilder()
                        .setFullMethodName("v1alpha1.PodResourcesLister/List")
                        .build();
        assertEquals(
                List.of(pod),
                node.podResources(api ->
                                ClientCalls.blockingUnaryCall(
                                        api.getChannel(), alpha, api.getCallOptions(), empty))
                        .getPodsList());
        assertEquals(
                3, node.podResources(api -> api.getAllocatableResources(empty)).getDevicesCount());
        var missing =
                assertThrows(
                        PluginException.class,
                        () -> node.podResources(api -> api.get(request.setName("x").build())));
        assertEquals(Status.Code.NOT_FOUND, missing.code());
    }

    @Test
    void podsRunWhenTheSocketPathsAreTooLong() throws Exception {
        Path deep = root.resolve("x".repeat(120));
        node.start(deep);
        assertFalse(Files.exists(deep.resolve("device-plugins/kubelet.sock")));
        assertEquals("", run(pod("plain", 0)));
    }

    @Test
    void lastHealthOutlastsThePluginTheAgentAndTheAllocation() throws Exception {
        Pod pod = pod("first", 2);
        assertEquals("ab", run(pod));
        node.awaitHealth(pod, "app", GPU + " a Healthy", GPU + " b Healthy");

        plugin.report(List.of("a", "b!", "c"));
        awaitAdvertised(GPU, "2 of 3");
        plugin.close();
        awaitAdvertised(GPU, "0 of 3");
        node.awaitHealth(pod, "app", GPU + " a Healthy", GPU + " b Unhealthy");

        node.start(root);
        node.awaitHealth(pod, "app", GPU + " a Healthy", GPU + " b Unhealthy");

        node.devices.release(pod);
        node.awaitHealth(pod, "app", GPU + " a Healthy", GPU + " b Unhealthy");
    }
}
