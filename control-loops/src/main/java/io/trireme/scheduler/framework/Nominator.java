package io.trireme.scheduler.framework;

import io.trireme.client.ObjectKey;

import java.util.List;
import java.util.Optional;

/** The pending pods that have a node reserved by preemption. For the scheduling thread only. */
public interface Nominator {
    boolean isEmpty();

    List<PodInfo> nominatedPods(String nodeName);

    Optional<String> nominatedNode(ObjectKey pod);

    /** Drops a nomination at once, and clears it in the pod's status asynchronously. */
    void clearNomination(PodInfo pod);
}
