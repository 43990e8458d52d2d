package io.trireme.node.kubelet.volume;

import io.trireme.node.kubelet.stats.FsStats;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/** The mounting of one storage volume for one pod. Only that volume's thread uses it. */
interface Mounter {
    /** Returns the path on the node for the pod's containers. It can be repeated. */
    Path mount() throws IOException, InterruptedException;

    /** Periodic maintenance of a mounted volume. */
    default void refresh() throws IOException, InterruptedException {}

    default Optional<FsStats> findUsage(Path mounted) throws IOException, InterruptedException {
        return Optional.empty();
    }
}
