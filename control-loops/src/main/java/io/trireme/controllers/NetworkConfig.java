package io.trireme.controllers;

import static java.util.Objects.requireNonNull;

import io.trireme.api.names.PodNetworkMode;
import io.trireme.controllers.loadbalancer.AddressPool;
import io.trireme.controllers.nodeipam.ClusterCidrs;

import java.util.Optional;

/**
 * The address ranges that controllers allocate from. The controller of an empty range does not run.
 *
 * @param loadBalancerPool for Services of type LoadBalancer
 * @param clusterCidrs for the pods of each node
 */
public record NetworkConfig(
        Optional<AddressPool> loadBalancerPool,
        Optional<ClusterCidrs> clusterCidrs,
        PodNetworkMode podNetwork) {
    public static final NetworkConfig NONE = new NetworkConfig(Optional.empty(), Optional.empty());

    public NetworkConfig {
        requireNonNull(loadBalancerPool, "loadBalancerPool");
        requireNonNull(clusterCidrs, "clusterCidrs");
        requireNonNull(podNetwork, "podNetwork");
    }

    /** With plain routes between nodes. */
    public NetworkConfig(
            Optional<AddressPool> loadBalancerPool, Optional<ClusterCidrs> clusterCidrs) {
        this(loadBalancerPool, clusterCidrs, PodNetworkMode.ROUTES);
    }
}
