package io.trireme.node.kubelet.volume;

import io.fabric8.kubernetes.api.model.Pod;

import java.io.IOException;
import java.util.Optional;

/** The volumes as the node's fence sees them. Calls may overlap those of the pod's worker. */
public interface FencedVolumes {
    /**
     * Reads from the API whether one of the pod's volumes can move only after an unstaging or a
     * reset, and none keeps the pod on this node.
     */
    boolean needsGuard(Pod pod) throws InterruptedException;

    /** The name of a volume of the pod that an unfenced pod would keep mounted for writing. */
    Optional<String> findSharedDisk(String podUid) throws IOException;

    /**
     * Unpublishes and unstages the network volumes of a pod that has no process left. It does not
     * use the API, and hangs if the storage does.
     *
     * @throws VolumeException if the kernel may still write one; another call goes on from there
     */
    Staging unstage(String podUid) throws IOException, InterruptedException;
}
