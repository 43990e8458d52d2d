package io.trireme.protection.importing;

import io.trireme.api.names.IpAddress;
import io.trireme.api.names.IpRange;
import io.trireme.config.ConfigException;
import io.trireme.config.PrivateNetworks;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The old pod network, and the settings under which pods and servers still reach each other. Pure.
 */
record OldNetwork(ClusterFacts facts, boolean k3s, Findings findings) {
    private static final String POD_NETWORK = "pod-network";
    private static final String BACKEND = "flannel-backend";

    /** k3s' flannel ends with k3s, and plugins such as Multus or Istio's only add to it. */
    private boolean hasPlugin() {
        return k3s
                ? facts.flags.values(BACKEND).anyMatch("none"::equals)
                : facts.hasNetworkPlugin || facts.hasKubeadmConfig;
    }

    void plan(Map<String, String> server) {
        if (hasPlugin() && !server.getOrDefault(POD_NETWORK, "routes").equals("routes")) {
            throw new ConfigException(
                    "pod-network=%s would have no effect, because the cluster keeps its own CNI plugin; leave it out, and configure that plugin"
                            .formatted(server.get(POD_NETWORK)));
        }
        if (k3s && !hasPlugin()) {
            planBackend(server);
        }
        if (k3s
                && hasPlugin()
                && facts.hasNetworkPolicies
                && !facts.flags.isOn("disable-network-policy")) {
            findings.lost.add(
                    "the enforcement of NetworkPolicies, unless your CNI plugin enforces them",
                    "k3s' network policy controller");
        }
        if (k3s && facts.hasCilium) {
            findings.warnings.add(
                    "delete Cilium's network devices before you run k3s-killall.sh, or the machine can lose its network");
        }
        checkOverlap(server, SettingsPlan.SERVICE_CIDR);
        checkOverlap(server, SettingsPlan.CLUSTER_CIDR);
    }

    private void planBackend(Map<String, String> server) {
        Optional<String> encrypting =
                facts.flags
                        .values(BACKEND)
                        .filter(name -> name.matches("wireguard.*|ipsec"))
                        .findFirst();
        String plain = facts.flags.find(BACKEND).orElse("").equals("host-gw") ? "routes" : "vxlan";
        server.putIfAbsent(POD_NETWORK, encrypting.isPresent() ? "wireguard" : plain);
        if (encrypting.isPresent() && !server.get(POD_NETWORK).equals("wireguard")) {
            findings.lost.add(
                    "the encryption of pod traffic, which needs pod-network=wireguard",
                    "k3s " + BACKEND + "=" + encrypting.get());
        }
    }

    private void checkOverlap(Map<String, String> server, String key) {
        for (IpAddress node : facts.nodeIps) {
            if (holds(server, key, node)) {
                String overlap =
                        "%s %s contains the Node address %s"
                                .formatted(key, server.get(key), node.canonical());
                if (key.equals(SettingsPlan.CLUSTER_CIDR) && hasPlugin()) {
                    findings.warnings.add(
                            overlap
                                    + ", so the agent's pod network cannot replace your CNI plugin");
                } else {
                    findings.lost.add("the machines' network, in which `init` will fail", overlap);
                }
                return;
            }
        }
    }

    /** The old add-ons keep running, so the agents leave their work to them. */
    List<String> disabledParts() {
        var disabled = new ArrayList<String>();
        if (hasPlugin()) {
            disabled.add("network");
        } else if (facts.flags.isOn("disable-network-policy")) {
            disabled.add("network-policy");
        }
        // Where the distribution's kube-proxy was left out, the CNI plugin does its work.
        if (facts.hasKubeProxy
                || facts.flags.isOn("disable-kube-proxy")
                || (facts.hasKubeadmConfig && facts.hasNetworkPlugin)) {
            disabled.add("proxy");
        }
        if (IpAddress.find(facts.dnsServiceIp).isPresent()) {
            disabled.add("dns");
        }
        return disabled;
    }

    /**
     * The networks of the Nodes and pods outside cluster-cidr, which the servers must be allowed to
     * call.
     */
    List<String> destinations(Map<String, String> server) {
        String key = "allowed-destinations";
        String covering = server.containsKey(key) ? key : SettingsPlan.CLUSTER_CIDR;
        List<String> networks =
                Stream.concat(
                                facts.nodeIps.stream()
                                        .map(node ->
                                                Map.entry(
                                                        new IpRange(node, node.width(), false),
                                                        node)),
                                facts.podIpsBySubnet.entrySet().stream())
                        .filter(one ->
                                one.getValue().isGlobalUnicast()
                                        && !holds(server, covering, one.getValue()))
                        .map(one -> PrivateNetworks.widen(one.getKey()).toString())
                        .distinct()
                        .sorted()
                        .toList();
        if (!server.containsKey(key)) {
            return networks;
        }
        networks.forEach(network ->
                findings.warnings.add(
                        "Nodes or pods in %s are outside %s, so their logs and webhooks will fail"
                                .formatted(network, key)));
        return List.of();
    }

    private static boolean holds(Map<String, String> server, String key, IpAddress address) {
        return SettingsPlan.ranges(server, key).anyMatch(range -> range.holds(address));
    }
}
