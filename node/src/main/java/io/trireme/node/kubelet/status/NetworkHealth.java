package io.trireme.node.kubelet.status;

import io.trireme.node.task.HealthTracker;

import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * The agent's network parts, as the node's status sees them.
 *
 * @param parts the enabled ones
 * @param isOnlyNetwork whether the runtime calls only the CNI plugins of the built-in pod network
 */
public record NetworkHealth(List<HealthTracker> parts, BooleanSupplier isOnlyNetwork) {
    public NetworkHealth {
        parts = List.copyOf(parts);
    }
}
