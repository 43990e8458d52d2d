package io.trireme.node.kubelet.image;

import java.io.IOException;

/** The images that other nodes have. */
@FunctionalInterface
public interface PeerImages {
    /**
     * Gets a pod's image into this node's runtime.
     *
     * @throws IOException with a reason for the pod's owner
     */
    PulledImage fetch(ImageSources.Query query) throws IOException, InterruptedException;
}
