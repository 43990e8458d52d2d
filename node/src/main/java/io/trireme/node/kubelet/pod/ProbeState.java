package io.trireme.node.kubelet.pod;

import java.util.Optional;

/**
 * The results of a running container's probes.
 *
 * @param failed the startup or liveness probe that reached its failure threshold
 */
public record ProbeState(boolean started, boolean ready, Optional<ProbeKind> failed) {
    public static final ProbeState NOT_STARTED = new ProbeState(false, false, Optional.empty());
}
