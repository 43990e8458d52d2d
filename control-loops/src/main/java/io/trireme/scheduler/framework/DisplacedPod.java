package io.trireme.scheduler.framework;

import io.fabric8.kubernetes.api.model.Pod;

/**
 * The fate of a pod whose node is lost.
 *
 * @param nodeName the node of its replacement; empty unless it moves
 * @param reason empty if it moves
 * @param hasReadyPeer whether another node has a ready pod of the same controller
 */
public record DisplacedPod(
        Pod pod, Fate fate, String nodeName, String reason, boolean hasReadyPeer) {
    /** In the order in which they need attention. */
    public enum Fate {
        /** It is replaced, and the replacement fits on no other node. */
        UNSCHEDULABLE,
        /** Nothing replaces it. */
        STAYS,
        /** Another scheduler places its replacement. */
        UNKNOWN,
        MOVES,
        /** It exists for this node alone. */
        ENDS
    }
}
