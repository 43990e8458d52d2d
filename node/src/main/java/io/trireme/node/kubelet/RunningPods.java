package io.trireme.node.kubelet;

import io.fabric8.kubernetes.api.model.Pod;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The kubelet's pods, for its server. Each carries the status that the kubelet computed last, which
 * can be newer than the one in the API. A {@code containerID} there is {@code RUNTIME://ID}.
 */
public interface RunningPods {
    /**
     * Waits until a kubelet that has just started knows its pods. Before that, the other methods
     * would report a running pod as missing.
     *
     * @return false at the timeout
     */
    boolean awaitSynced(Duration timeout) throws InterruptedException;

    List<Pod> pods();

    Optional<Pod> findPod(String namespace, String name);

    /** The id of the pod's sandbox, if one is ready. */
    Optional<String> findSandboxId(String podUid);
}
