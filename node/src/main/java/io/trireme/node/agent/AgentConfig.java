package io.trireme.node.agent;

import io.fabric8.kubernetes.api.model.Taint;
import io.trireme.api.names.Names;
import io.trireme.node.kubelet.CloudConfig;
import io.trireme.node.kubelet.KubeletPolicy;
import io.trireme.node.offline.SavedStateMode;
import io.trireme.node.proxy.ProxyPorts;

import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * The configuration of one agent.
 *
 * @param dataDirectory holds the node's credentials and its pods' volumes
 * @param nodeAddresses the node's InternalIPs, the primary one first
 * @param localVolumesDirectory holds the volumes of the built-in local provisioner
 * @param localVolumesRetention how long the data of a deleted one is kept
 * @param podMetadataAccess whether pods may reach the cloud's metadata service
 */
public record AgentConfig(
        JoinConfig join,
        Path dataDirectory,
        String nodeName,
        List<InetAddress> nodeAddresses,
        KubeletSettings kubelet,
        Path cniConfigDirectory,
        Path localVolumesDirectory,
        Duration localVolumesRetention,
        DnsSettings dns,
        ProxyPorts proxyPorts,
        Set<Part> disabled,
        SavedStateMode savedState,
        boolean podMetadataAccess) {

    /** A part of the agent that can be switched off. */
    public enum Part {
        KUBELET,
        NETWORK,
        NETWORK_POLICY,
        PROXY,
        LOAD_BALANCER,
        DNS,
        PEER_LIVENESS
    }

    /**
     * @param runtimeSocket the container runtime's CRI socket
     * @param port of the kubelet's server
     */
    public record KubeletSettings(
            Path runtimeSocket,
            Path podLogsDirectory,
            Map<String, String> nodeLabels,
            List<Taint> taints,
            int maxPods,
            int port,
            KubeletPolicy policy,
            CloudConfig cloud) {
        public KubeletSettings {
            nodeLabels = Collections.unmodifiableSortedMap(new TreeMap<>(nodeLabels));
            taints = List.copyOf(taints);
            nodeLabels.forEach((key, value) -> {
                require("node label key", key, Names::qualifiedName);
                require("node label value", value, Names::labelValue);
            });
            for (Taint taint : taints) {
                require("taint key", taint.getKey(), Names::qualifiedName);
                require("taint value", Objects.toString(taint.getValue(), ""), Names::labelValue);
            }
            if (maxPods < 1) {
                throw new AgentConfigException("max-pods is " + maxPods + ", but must be positive");
            }
            if (port < 1 || port > 65535) {
                throw new AgentConfigException("port is " + port + ", but must be 1 to 65535");
            }
        }
    }

    /**
     * @param address of the cluster DNS; empty for the tenth address of the Service range
     * @param resolvConf the node's resolver configuration; empty for none
     */
    public record DnsSettings(
            Optional<InetAddress> address, String domain, Optional<Path> resolvConf) {
        public DnsSettings {
            require("cluster domain", domain, Names::dns1123Subdomain);
        }
    }

    /**
     * @throws AgentConfigException if a value is invalid
     */
    public AgentConfig {
        require("node name", nodeName, Names::dns1123Subdomain);
        // The container runtime resolves the paths of volumes from another working directory.
        dataDirectory = dataDirectory.toAbsolutePath().normalize();
        localVolumesDirectory = localVolumesDirectory.toAbsolutePath().normalize();
        nodeAddresses = List.copyOf(nodeAddresses);
        disabled = Set.copyOf(disabled);
    }

    public InetAddress nodeAddress() {
        return nodeAddresses.getFirst();
    }

    public boolean runs(Part part) {
        return !disabled.contains(part)
                && switch (part) {
                    // An announced address is of no use without the rules that forward its traffic.
                    case LOAD_BALANCER -> runs(Part.PROXY);
                    // Another CNI plugin brings its own enforcement.
                    case NETWORK_POLICY -> runs(Part.NETWORK);
                    // The proxy and the DNS server are the parts that avoid a dead node.
                    case PEER_LIVENESS -> runs(Part.PROXY) || runs(Part.DNS);
                    case KUBELET, NETWORK, PROXY, DNS -> true;
                };
    }

    private static void require(String what, String value, Function<String, List<String>> check) {
        List<String> faults = check.apply(value);
        if (!faults.isEmpty()) {
            throw new AgentConfigException(
                    what + " \"" + value + "\" is invalid: " + String.join("; ", faults));
        }
    }
}
