package io.trireme.node.kubelet.device;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.base.Joiner;

import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.netty.channel.EventLoopGroup;
import io.trireme.node.cri.v1.Cri;
import io.trireme.node.kubelet.device.v1.PodResourcesListerGrpc;
import io.trireme.node.kubelet.plugin.PluginRegistry;
import io.trireme.node.kubelet.plugin.PluginSocket;
import io.trireme.node.kubelet.reference.FakeNode;
import io.trireme.node.kubelet.runtime.RuntimeInfo;

import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.stream.Collectors;

/** A device manager with real sockets and files, on a fake API server. */
final class DeviceNode implements AutoCloseable {
    final FakeNode api = new FakeNode();
    final EventLoopGroup loops = api.context.eventLoops();
    DeviceManager.Timeouts timeouts = DeviceManager.Timeouts.DEFAULT;
    String containerd = "2.1.0";
    boolean cdiDisabled;
    DeviceManager devices;

    private final List<Pod> pods = new CopyOnWriteArrayList<>();
    private Path root;
    private PluginRegistry registry;

    static ConditionFactory await() {
        return Awaitility.await().atMost(Duration.ofMinutes(1)).pollInterval(Duration.ofMillis(10));
    }

    /** Starts or restarts the agent. */
    void start(Path root) {
        stop();
        this.root = root;
        registry = new PluginRegistry(root, loops);
        devices = new DeviceManager(root, api.context, timeouts, () -> {});
        devices.start(
                registry,
                pods.stream().map(pod -> pod.getMetadata().getUid()).collect(Collectors.toSet()),
                () -> Optional.of(pods));
        registry.start();
    }

    /** The name is also the UID. */
    Pod pod(String name, String spec) {
        Pod pod = FakeNode.pod(name, spec);
        pod.getMetadata().setName(name);
        pod.setStatus(new PodStatus());
        pods.add(pod);
        return pod;
    }

    /** Returns the reason for which the pod waits, without its preamble, or an empty string. */
    String prepare(Pod pod) throws InterruptedException {
        return devices.prepare(
                        pod,
                        new RuntimeInfo(
                                "containerd", containerd, false, cdiDisabled, null, List.of()))
                .map(problem -> problem.message().split(": ", 2)[1])
                .orElse("");
    }

    Cri.ContainerConfig configure(Pod pod, String container) throws InterruptedException {
        return devices.configure(
                pod,
                Cri.ContainerConfig.newBuilder()
                        .setMetadata(Cri.ContainerMetadata.newBuilder().setName(container))
                        .addEnvs(Cri.KeyValue.newBuilder().setKey("OWN").setValue("pod"))
                        .build());
    }

    /** Updates the pod's status until a container's devices are as expected. */
    void awaitHealth(Pod pod, String container, String... expected) {
        await().untilAsserted(() -> assertEquals(List.of(expected), health(pod, container)));
    }

    private List<String> health(Pod pod, String container) {
        var own = new ContainerStatus();
        own.setName(container);
        var status = new PodStatus();
        status.setContainerStatuses(List.of(own));
        devices.reportHealth(pod, status, pod.getStatus());
        pod.setStatus(status);
        var lines = new ArrayList<String>();
        for (var resource : own.getAllocatedResourcesStatus()) {
            for (var device : resource.getResources()) {
                lines.add(
                        Joiner.on(' ')
                                .skipNulls()
                                .join(
                                        resource.getName(),
                                        device.getResourceID(),
                                        device.getHealth(),
                                        device.getMessage()));
            }
        }
        return lines;
    }

    <T> T podResources(Function<PodResourcesListerGrpc.PodResourcesListerBlockingStub, T> method)
            throws InterruptedException {
        return new PluginSocket(root.resolve("pod-resources/kubelet.sock"), loops)
                .call(PodResourcesListerGrpc::newBlockingStub, Duration.ofMinutes(1), method);
    }

    void stop() {
        if (devices != null) {
            registry.close();
            devices.close();
        }
    }

    @Override
    public void close() {
        stop();
        api.close();
    }
}
