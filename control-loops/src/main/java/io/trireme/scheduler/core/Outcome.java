package io.trireme.scheduler.core;

import io.trireme.scheduler.framework.PodInfo;

/** The result of a scheduling cycle. */
public sealed interface Outcome permits Assumption, Outcome.Failure {
    /**
     * The pod has no node and is back in the queue.
     *
     * @param rejected whether plugins rejected it, as opposed to an error
     * @param nominatedNode its nomination from here on, or the empty string
     */
    record Failure(PodInfo pod, boolean rejected, String message, String nominatedNode)
            implements Outcome {}
}
