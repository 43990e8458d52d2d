package io.trireme.controllers.spread;

import io.fabric8.kubernetes.api.model.Pod;

import java.time.Duration;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * The settings of the spread controller.
 *
 * @param mayStart whether a move may start now. One that has started is always finished
 * @param period between two searches for a workload to spread
 * @param stable how long a node must have been ready before it gets a pod
 * @param moveMax after which a replacement that is not available is given up
 */
public record SpreadConfig(
        Placement placement,
        BooleanSupplier mayStart,
        Duration period,
        Duration stable,
        Duration moveMax) {
    public static final SpreadConfig OFF = of(_ -> Set.of(), () -> false);

    /** The scheduler's opinion. */
    @FunctionalInterface
    public interface Placement {
        /**
         * The nodes with the best score for a pod. A pod of the same name is taken as gone.
         *
         * @return empty if the pod fits nowhere, or if the scheduler cannot tell
         */
        Set<String> bestNodes(Pod pod) throws InterruptedException;
    }

    public static SpreadConfig of(Placement placement, BooleanSupplier mayStart) {
        return new SpreadConfig(
                placement,
                mayStart,
                Duration.ofSeconds(10),
                Duration.ofSeconds(90),
                Duration.ofMinutes(5));
    }
}
