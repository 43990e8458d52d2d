package io.trireme.node.kubelet.pod;

import java.util.List;

/**
 * One sandbox of a pod.
 *
 * @param addresses the pod's addresses; empty in the node's network and after a stop
 */
public record SandboxInstance(String id, int attempt, boolean ready, List<String> addresses) {}
