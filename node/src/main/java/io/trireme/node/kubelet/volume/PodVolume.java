package io.trireme.node.kubelet.volume;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.node.NodeContext;

/**
 * One storage volume of one pod, with what the mounters need.
 *
 * @param readOnly whether all of the pod's volumes that name this claim are read-only
 */
record PodVolume(Pod pod, PodDirectory directory, boolean readOnly, NodeContext context) {
    String podUid() {
        return pod.getMetadata().getUid();
    }
}
