package io.trireme.scheduler.framework;

import io.fabric8.kubernetes.api.model.Pod;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Evaluates the loss of a node without side effects, on a leader or a standby. */
@FunctionalInterface
public interface NodeLossEvaluator {
    /**
     * Places the replacements of the node's pods one after the other, each on top of the earlier
     * ones. Extenders are not called, and nothing is preempted.
     *
     * @param fenceObstacle finds why a pod does not get fenced failover, or would not if it asked.
     *     It runs on the scheduler's thread
     * @throws IllegalStateException if the caches have not synced or the scheduler is closed
     */
    List<DisplacedPod> evaluateLoss(String nodeName, Function<Pod, Optional<String>> fenceObstacle)
            throws InterruptedException;
}
