package io.trireme.node.kubelet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.client.ObjectKey;
import io.trireme.node.cri.v1.Cri;
import io.trireme.node.kubelet.pod.RuntimeLabels;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;

final class RuntimePodListTest {
    private static Map<String, String> labels(String pod) {
        return Map.of(
                RuntimeLabels.POD_UID,
                "uid-" + pod,
                RuntimeLabels.POD_NAME,
                pod,
                RuntimeLabels.POD_NAMESPACE,
                "ns");
    }

    private static Cri.PodSandbox sandbox(String pod, Cri.PodSandboxState state) {
        return Cri.PodSandbox.newBuilder().putAllLabels(labels(pod)).setState(state).build();
    }

    private static Cri.Container container(String name, Cri.ContainerState state) {
        return Cri.Container.newBuilder()
                .putAllLabels(labels("web"))
                .putLabels(RuntimeLabels.CONTAINER_NAME, name)
                .setState(state)
                .build();
    }

    @Test
    void stoppedAndForeignSandboxesAndContainersAreLeftOut() {
        List<Pod> pods =
                RuntimePodList.of(
                        List.of(
                                sandbox("new", Cri.PodSandboxState.SANDBOX_READY),
                                sandbox("done", Cri.PodSandboxState.SANDBOX_NOTREADY),
                                Cri.PodSandbox.getDefaultInstance()),
                        List.of(
                                container("init", Cri.ContainerState.CONTAINER_EXITED),
                                container("app", Cri.ContainerState.CONTAINER_RUNNING)));

        assertEquals(
                List.of("ns/new", "ns/web"),
                pods.stream().map(pod -> ObjectKey.of(pod).toString()).toList());
        assertEquals(
                List.of("app"),
                pods.getLast().getSpec().getContainers().stream().map(Container::getName).toList());
    }
}
