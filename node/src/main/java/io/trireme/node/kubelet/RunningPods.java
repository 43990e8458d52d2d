package io.trireme.node.kubelet;

import io.fabric8.kubernetes.api.model.Pod;

import java.util.List;
import java.util.Optional;

/**
 * The kubelet's pods, for its server. Each carries the status that the kubelet computed last, which
 * can be newer than the one in the API. A {@code containerID} there is {@code RUNTIME://ID}.
 */
public interface RunningPods {
    List<Pod> pods();

    Optional<Pod> findPod(String namespace, String name);

    /** The id of the pod's sandbox, if one is ready. */
    Optional<String> findSandboxId(String podUid);
}
