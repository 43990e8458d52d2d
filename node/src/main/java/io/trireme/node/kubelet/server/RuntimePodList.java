package io.trireme.node.kubelet.server;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.trireme.node.cri.v1.Cri;
import io.trireme.node.kubelet.pod.RuntimeLabels;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The pods that have a ready sandbox or a running container, whether or not the API has them. */
final class RuntimePodList {
    private RuntimePodList() {}

    /** Each pod has only its identity and the names of its running containers. */
    static List<Pod> of(List<Cri.PodSandbox> sandboxes, List<Cri.Container> containers) {
        var byUid = new TreeMap<String, Pod>();
        for (var sandbox : sandboxes) {
            if (sandbox.getState() == Cri.PodSandboxState.SANDBOX_READY
                    && sandbox.containsLabels(RuntimeLabels.POD_UID)) {
                byUid.put(
                        sandbox.getLabelsOrThrow(RuntimeLabels.POD_UID),
                        pod(sandbox.getLabelsMap()));
            }
        }
        for (var running : containers) {
            Map<String, String> labels = running.getLabelsMap();
            if (running.getState() == Cri.ContainerState.CONTAINER_RUNNING
                    && labels.containsKey(RuntimeLabels.POD_UID)) {
                var container = new Container();
                container.setName(labels.get(RuntimeLabels.CONTAINER_NAME));
                byUid.computeIfAbsent(labels.get(RuntimeLabels.POD_UID), _ -> pod(labels))
                        .getSpec()
                        .getContainers()
                        .add(container);
            }
        }
        return List.copyOf(byUid.values());
    }

    private static Pod pod(Map<String, String> labels) {
        var pod = new Pod();
        pod.setMetadata(new ObjectMeta());
        pod.getMetadata().setUid(labels.get(RuntimeLabels.POD_UID));
        pod.getMetadata().setNamespace(labels.get(RuntimeLabels.POD_NAMESPACE));
        pod.getMetadata().setName(labels.get(RuntimeLabels.POD_NAME));
        pod.setSpec(new PodSpec());
        return pod;
    }
}
