package io.trireme.operations.check;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.trireme.client.ObjectKey;
import io.trireme.node.kubelet.pod.PodPriority;

import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** The way in which a run creates its pods and reaches into them. Closing it removes them. */
interface CheckPods extends Closeable {
    String LABEL = PodPriority.CHECK_LABEL;

    /** Creates what all pods need. */
    void prepare() throws IOException, InterruptedException;

    /** Returns the key under which the API will show the pod. */
    ObjectKey create(Pod pod) throws IOException, InterruptedException;

    /** Creates a NodePort Service for a pod, if the credentials allow that. */
    Optional<Service> expose(ObjectKey pod) throws InterruptedException;

    /** A reason, beyond its status, why a pod has no sandbox at the end of its wait. */
    Optional<String> findObstacle(ObjectKey pod) throws InterruptedException;

    /** Whether logs can be read, and {@link #exec} goes through the API server and the kubelet. */
    boolean usesKubeletPort();

    /** Runs a command that must succeed, and returns its standard output. */
    String exec(Pod pod, List<String> command) throws IOException, InterruptedException;
}
