package io.trireme.node.network;

import static java.util.Objects.requireNonNull;

import java.nio.file.Path;

/**
 * The directories of the pod network.
 *
 * @param cniConfigDirectory where the container runtime looks for its CNI configuration
 * @param ipamDirectory where the host-local plugin records the addresses that are in use
 */
public record PodNetworkConfig(Path cniConfigDirectory, Path ipamDirectory) {
    public PodNetworkConfig {
        requireNonNull(cniConfigDirectory, "cniConfigDirectory");
        requireNonNull(ipamDirectory, "ipamDirectory");
    }
}
