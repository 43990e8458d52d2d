package io.trireme.node.network;

import static java.util.Objects.requireNonNull;

import java.nio.file.Path;

/**
 * The directories of the pod network.
 *
 * @param cniConfigDirectory where the container runtime looks for its CNI configuration
 * @param ipamDirectory where the host-local plugin records the addresses that are in use
 * @param cniCacheDirectory where the runtime records the results of the plugins
 */
public record PodNetworkConfig(
        Path cniConfigDirectory, Path ipamDirectory, Path cniCacheDirectory) {
    public PodNetworkConfig {
        requireNonNull(cniConfigDirectory, "cniConfigDirectory");
        requireNonNull(ipamDirectory, "ipamDirectory");
        requireNonNull(cniCacheDirectory, "cniCacheDirectory");
    }

    /** With the cache directory of libcni, which containerd and CRI-O use. */
    public PodNetworkConfig(Path cniConfigDirectory, Path ipamDirectory) {
        this(cniConfigDirectory, ipamDirectory, Path.of("/var/lib/cni/results"));
    }

    /** The directory of the private key and of the saved guard. */
    Path wireGuardDirectory() {
        return ipamDirectory.resolveSibling("wireguard");
    }
}
