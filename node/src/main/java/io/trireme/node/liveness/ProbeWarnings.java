package io.trireme.node.liveness;

import io.fabric8.kubernetes.api.model.Node;
import io.trireme.client.ObjectKey;
import io.trireme.client.informer.Informer;
import io.trireme.node.NodeContext;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** The Events about nodes that are alive, but miss this node's probes. For one thread. */
final class ProbeWarnings {
    /** By then all but its monitors have forgotten a node, so only they write an Event. */
    private static final long FILTERED_AFTER_MILLIS = Prober.MEMORY.plusSeconds(5).toMillis();

    /** A dead node has turned NotReady by then, also under a new leader of the controllers. */
    private static final long UNREACHABLE_AFTER_MILLIS = 90_000;

    private static final long REPEAT_MILLIS = 600_000;

    private final NodeContext context;
    private final Informer<Node> nodes;
    private final int port;

    /** By node, the time of its next Event. */
    private final Map<String, Long> filteredDue = new HashMap<>();

    private final Map<String, Long> unreachableDue = new HashMap<>();

    ProbeWarnings(NodeContext context, Informer<Node> nodes, int port) {
        this.context = context;
        this.nodes = nodes;
        this.port = port;
    }

    /**
     * @param filtered the peers that respond only at the second port
     * @param suspects the suspects that this node monitors
     */
    void update(Collection<String> filtered, Collection<String> suspects, long nowMillis) {
        filteredDue.keySet().retainAll(filtered);
        filtered.forEach(name -> filteredDue.putIfAbsent(name, nowMillis + FILTERED_AFTER_MILLIS));
        unreachableDue.keySet().retainAll(suspects);
        suspects.forEach(
                name -> unreachableDue.putIfAbsent(name, nowMillis + UNREACHABLE_AFTER_MILLIS));
        warn(
                filteredDue,
                nowMillis,
                "PeerPortBlocked",
                "Node %s reaches this node, but not its TCP port %d. Open that port between the nodes, for UDP too");
        warn(
                unreachableDue,
                nowMillis,
                "UnreachableFromPeer",
                "Node %s avoids this node's endpoints, because TCP port %d and the kubelet's port do not respond, although the node is not known to be down. Check the firewalls, the route and the conntrack table");
    }

    private void warn(Map<String, Long> due, long nowMillis, String reason, String format) {
        for (var entry : due.entrySet()) {
            if (entry.getValue() <= nowMillis) {
                entry.setValue(nowMillis + REPEAT_MILLIS);
                Optional<Node> node =
                        nodes.find(ObjectKey.clusterScoped(entry.getKey()))
                                .filter(Peer::isReporting);
                if (node.isPresent()) {
                    context.events()
                            .warning(
                                    node.get(), reason, format.formatted(context.nodeName(), port));
                }
            }
        }
    }
}
