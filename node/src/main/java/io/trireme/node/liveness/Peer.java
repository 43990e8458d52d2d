package io.trireme.node.liveness;

import io.fabric8.kubernetes.api.model.Node;
import io.trireme.node.linux.IpFamily;
import io.trireme.node.network.NodeNetwork;

import java.net.InetAddress;
import java.util.Optional;

/** A node and the address at which it is probed. */
record Peer(String name, InetAddress address) {
    /**
     * Empty for a node that is not probed: it is hollow, has no address of this family, or the
     * control plane already knows that it is silent.
     */
    static Optional<Peer> find(Node node, IpFamily family) {
        if (!isReporting(node)) {
            return Optional.empty();
        }
        return NodeNetwork.of(node).addresses().stream()
                .filter(address -> IpFamily.of(address) == family)
                .findFirst()
                .map(address -> new Peer(node.getMetadata().getName(), address));
    }

    static boolean isReporting(Node node) {
        return node.getStatus() != null
                && node.getStatus().getConditions().stream()
                        .anyMatch(condition ->
                                "Ready".equals(condition.getType())
                                        && !"Unknown".equals(condition.getStatus()));
    }
}
