package io.trireme.node.kubelet.pod;

import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The things that a pod's worker knows beyond the API and the runtime. All of it may be lost in a
 * restart of the agent.
 *
 * @param probes by container id
 * @param inPostStart the ids of containers whose postStart hook has not succeeded
 * @param mustRestart the ids of containers that were stopped in order to be restarted
 * @param stoppedSandboxes the ids of sandboxes whose network is known to be released
 * @param waiting by container name, why its last start did not succeed
 * @param resizeError why the last resize of a container did not succeed
 * @param failure why the kubelet fails the pod: it was rejected, terminated or passed its deadline
 */
public record PodProgress(
        Map<String, ProbeState> probes,
        Set<String> inPostStart,
        Set<String> mustRestart,
        Set<String> stoppedSandboxes,
        Map<String, Problem> waiting,
        Optional<String> resizeError,
        Optional<Problem> failure) {}
