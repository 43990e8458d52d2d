package io.trireme.metrics.source;

import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.time.Duration;

/** The way to a node's kubelet. */
@FunctionalInterface
public interface KubeletReader {
    /**
     * Returns the body of a successful GET.
     *
     * @param node a Node with its name, addresses and port
     */
    byte[] get(ObjectNode node, String path, int bytesMax, Duration timeout)
            throws IOException, InterruptedException;
}
