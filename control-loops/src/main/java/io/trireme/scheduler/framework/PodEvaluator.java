package io.trireme.scheduler.framework;

import io.fabric8.kubernetes.api.model.Pod;

/** Evaluates a pod on all nodes without side effects, on a leader or a standby. */
@FunctionalInterface
public interface PodEvaluator {
    /**
     * A pod that is bound or assumed is evaluated as if it were pending. Extenders are not called.
     *
     * @throws IllegalArgumentException if no profile has the pod's scheduler name
     * @throws IllegalStateException if the caches have not synced or the scheduler is closed
     */
    Evaluation evaluate(Pod pod) throws InterruptedException;
}
