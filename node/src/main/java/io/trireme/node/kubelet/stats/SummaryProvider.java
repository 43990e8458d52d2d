package io.trireme.node.kubelet.stats;

import java.io.IOException;

/** The source of the node's current resource usage. Any thread may call it. */
@FunctionalInterface
public interface SummaryProvider {
    /**
     * Reads the current usage. CPU, memory and the free space of file systems are fresh; the sizes
     * of directories (volumes, logs, writable layers) can be a minute old. What cannot be measured
     * is left out: without the container runtime there are no writable layers and no image file
     * system.
     *
     * @throws IOException if the node's own usage cannot be read
     */
    Summary summary() throws IOException, InterruptedException;
}
