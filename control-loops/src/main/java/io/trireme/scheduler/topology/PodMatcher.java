package io.trireme.scheduler.topology;

import io.trireme.scheduler.framework.PodInfo;

/** The pods that a count includes. Implementations are values with equals and hashCode. */
@FunctionalInterface
public interface PodMatcher {
    /** How many times the pod is counted; 0 if it does not match. */
    int occurrences(PodInfo pod);
}
