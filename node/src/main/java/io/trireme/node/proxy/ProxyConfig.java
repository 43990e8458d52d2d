package io.trireme.node.proxy;

import java.net.InetAddress;
import java.util.Set;

/**
 * The settings of the service proxy, and what it must know of the agent's other parts.
 *
 * @param agentPorts the ports at which agents listen on their nodes' addresses
 * @param clusterDns the nameserver of pods
 * @param servesDns whether the agent answers there, rather than a Service
 * @param runsPodNetwork false if another CNI plugin gives pods their addresses
 */
public record ProxyConfig(
        ProxyPorts ports,
        Set<Integer> agentPorts,
        InetAddress clusterDns,
        boolean servesDns,
        boolean runsPodNetwork) {
    public ProxyConfig {
        agentPorts = Set.copyOf(agentPorts);
    }
}
