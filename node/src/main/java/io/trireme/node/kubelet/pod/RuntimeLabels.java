package io.trireme.node.kubelet.pod;

import io.fabric8.kubernetes.api.model.Pod;

import java.util.Map;
import java.util.stream.Stream;

/**
 * The labels and annotations on sandboxes and containers. They are the kubelet's only record, so a
 * restarted or newer agent reads them: add keys, but never change one. Those that begin with {@code
 * io.kubernetes} are Kubernetes' own, which {@code crictl} and log collectors read.
 */
public final class RuntimeLabels {
    public static final String POD_NAME = "io.kubernetes.pod.name";
    public static final String POD_NAMESPACE = "io.kubernetes.pod.namespace";
    public static final String POD_UID = "io.kubernetes.pod.uid";
    public static final String CONTAINER_NAME = "io.kubernetes.container.name";

    public static final String GRACE_PERIOD = "io.kubernetes.pod.terminationGracePeriod";
    public static final String PRE_STOP = "io.kubernetes.container.preStopHandler";
    public static final String PORTS = "io.kubernetes.container.ports";
    public static final String MESSAGE_PATH = "io.kubernetes.container.terminationMessagePath";
    public static final String MESSAGE_POLICY = "io.kubernetes.container.terminationMessagePolicy";

    /** The image as the pod's spec named it. */
    public static final String IMAGE = "trireme.io/image";

    /** The number of restarts in a row that led to this container; it sets the next back-off. */
    public static final String CRASHES = "trireme.io/crashes";

    /** The number of times that all containers were restarted together before; absent for none. */
    public static final String ROUND = "trireme.io/round";

    /** The memory request in bytes at the container's start. No cgroup setting shows it. */
    public static final String MEMORY_REQUEST = "trireme.io/memory-request";

    /** Present if the mounts with {@code recursiveReadOnly: IfPossible} are recursive. */
    public static final String RECURSIVE_READ_ONLY = "trireme.io/recursive-read-only";

    /** Present on sidecars, which stop last. */
    public static final String SIDECAR = "trireme.io/sidecar";

    /** The only label of the sandbox that tests whether the node can start one. */
    public static final String SANDBOX_PROBE = "trireme.io/sandbox-probe";

    private RuntimeLabels() {}

    /** Whether only the kubelet may set this annotation. */
    public static boolean isReserved(String key) {
        return Stream.of("trireme.io/", "io.kubernetes.pod.", "io.kubernetes.container.")
                .anyMatch(key::startsWith);
    }

    /** The labels that identify a pod. */
    public static Map<String, String> of(Pod pod) {
        var metadata = pod.getMetadata();
        return Map.of(
                POD_NAME, metadata.getName(),
                POD_NAMESPACE, metadata.getNamespace(),
                POD_UID, metadata.getUid());
    }
}
