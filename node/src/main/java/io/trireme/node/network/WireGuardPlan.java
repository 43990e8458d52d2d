package io.trireme.node.network;

import io.netty.util.NetUtil;
import io.trireme.node.linux.IpFamily;
import io.trireme.node.linux.IpPrefix;

import java.net.InetAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The desired WireGuard configuration of this node.
 *
 * @param peers by their public keys
 * @param podRanges all addresses of pods, including those of unknown and of deleted nodes
 * @param peerAddresses of all other nodes, with or without a key
 */
record WireGuardPlan(
        SortedMap<String, Peer> peers, List<IpPrefix> podRanges, List<InetAddress> peerAddresses) {
    /** Differs from WireGuard's usual port, which a VPN or Flannel may have on the same machine. */
    static final int PORT = 51_830;

    /**
     * @param allowed the only addresses that the peer may send from and receive for
     */
    record Peer(String endpoint, Set<IpPrefix> allowed) {}

    /**
     * @param others the oldest first, each with those of its pod ranges that are valid
     */
    static WireGuardPlan of(
            NodeNetwork self, Map<NodeNetwork, List<IpPrefix>> others, Consumer<String> problems) {
        List<IpPrefix> pods = podRanges(self, others);
        var claims = new HashMap<InetAddress, Integer>();
        others.keySet().stream()
                .flatMap(node -> addresses(node, self, pods))
                .forEach(address -> claims.merge(address, 1, Integer::sum));
        IpFamily underlay = IpFamily.of(self.addresses().getFirst());
        var peers = new TreeMap<String, Peer>();
        others.forEach((node, ranges) -> {
            Consumer<String> report =
                    problem -> problems.accept("node " + node.name() + ": " + problem);
            var allowed = new HashSet<>(ranges);
            for (InetAddress address : addresses(node, self, pods).toList()) {
                // Nodes report their own addresses, so neither claim can be trusted.
                if (claims.get(address) > 1) {
                    report.accept("another Node also has the address " + address.getHostAddress());
                } else {
                    allowed.add(IpPrefix.of(address));
                }
            }
            Optional<String> key = node.encryption().publicKey();
            Optional<String> endpoint =
                    addresses(node, self, pods)
                            .filter(address -> IpFamily.of(address) == underlay)
                            .findFirst()
                            .map(address ->
                                    NetUtil.toSocketAddressString(
                                            NetUtil.toAddressString(address), PORT));
            if (key.isEmpty()) {
                report.accept("it has published no WireGuard key");
            } else if (peers.containsKey(key.get()) || key.equals(self.encryption().publicKey())) {
                report.accept("it has the WireGuard key of another node");
            } else if (endpoint.isEmpty()) {
                report.accept("it has no usable address in the family of this node's");
            } else {
                peers.put(key.get(), new Peer(endpoint.get(), allowed));
            }
        });
        return new WireGuardPlan(
                peers,
                pods,
                claims.keySet().stream()
                        .map(IpPrefix::of)
                        .sorted()
                        .map(IpPrefix::network)
                        .toList());
    }

    /** A node must not get the packets of a pod or of this node by reporting its address. */
    private static Stream<InetAddress> addresses(
            NodeNetwork node, NodeNetwork self, List<IpPrefix> pods) {
        return node.addresses().stream()
                .distinct()
                .filter(address -> !self.addresses().contains(address))
                .filter(address -> pods.stream().noneMatch(range -> range.contains(address)));
    }

    private static List<IpPrefix> podRanges(
            NodeNetwork self, Map<NodeNetwork, List<IpPrefix>> others) {
        // Guarding a range that contains this machine would cut it off.
        List<IpPrefix> cluster =
                self.encryption().clusterRanges().stream()
                        .filter(range -> self.addresses().stream().noneMatch(range::contains))
                        .toList();
        Stream<IpPrefix> outside =
                Stream.concat(
                                self.podRanges().stream(),
                                others.values().stream().flatMap(List::stream))
                        .filter(range -> cluster.stream().noneMatch(range::overlaps));
        return Stream.concat(cluster.stream(), outside).toList();
    }
}
