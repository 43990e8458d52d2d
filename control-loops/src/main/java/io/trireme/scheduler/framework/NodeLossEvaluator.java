package io.trireme.scheduler.framework;

import java.util.List;

/** Evaluates the loss of a node without side effects, on a leader or a standby. */
@FunctionalInterface
public interface NodeLossEvaluator {
    /**
     * Places the replacements of the node's pods one after the other, each on top of the earlier
     * ones. Extenders are not called, and nothing is preempted.
     *
     * @throws IllegalStateException if the caches have not synced or the scheduler is closed
     */
    List<DisplacedPod> evaluateLoss(String nodeName) throws InterruptedException;
}
