package io.trireme.node.kubelet.pod;

import io.fabric8.kubernetes.api.model.Pod;

import java.time.Duration;
import java.util.List;

/** The kubelet's pods, for the parts that end them: eviction, admission and node shutdown. */
public interface PodControl {
    /** The admitted pods that have not terminated. */
    List<Pod> activePods();

    /** Starts to end a pod. Returns false if that changes nothing, because it is ending already. */
    boolean terminate(Pod pod, Termination termination);

    /** Waits until the pods' containers have exited and their volumes are gone. */
    boolean awaitTerminated(List<Pod> pods, Duration timeout) throws InterruptedException;

    /** Waits until the API has the latest status of the pods. */
    boolean awaitReported(List<Pod> pods, Duration timeout) throws InterruptedException;

    /** Removes the containers and logs of terminated pods, which otherwise stay until deletion. */
    void removeTerminatedContainers() throws InterruptedException;
}
