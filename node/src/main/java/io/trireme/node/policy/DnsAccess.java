package io.trireme.node.policy;

import static java.util.stream.Collectors.toCollection;

import io.trireme.api.pod.PeerGroup;
import io.trireme.api.pod.TrafficPolicy;
import io.trireme.api.pod.TrafficPolicy.Direction;
import io.trireme.api.pod.TrafficPolicy.PortRange;
import io.trireme.api.pod.TrafficPolicy.Rule;
import io.trireme.node.linux.IpPrefix;

import java.net.InetAddress;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * The egress policies' effect on the built-in DNS server. It is no pod that a rule could select, so
 * a rule counts if its author would expect it to admit CoreDNS.
 *
 * @param restricted the addresses of the pods whose queries must not leave the cluster
 */
record DnsAccess(InetAddress server, Set<InetAddress> restricted) {
    private static final int PORT = 53;
    private static final Set<String> PORT_NAMES = Set.of("dns", "dns-tcp");
    private static final String NAMESPACE = "kube-system";
    private static final Map<String, String> POD_LABELS = Map.of("k8s-app", "kube-dns");

    /** A node cannot read a namespace's labels. These are the usual ones. */
    private static final Map<String, String> NAMESPACE_LABELS =
            Map.of("kubernetes.io/metadata.name", NAMESPACE, "name", NAMESPACE);

    /**
     * @param policies those of a namespace
     */
    static DnsAccess of(
            InetAddress server, List<LocalPod> pods, Function<String, List<Policy>> policies) {
        return new DnsAccess(
                server,
                pods.stream()
                        .filter(pod -> isRestricted(pod, policies, server))
                        .flatMap(pod -> pod.addresses().stream())
                        .collect(toCollection(LinkedHashSet::new)));
    }

    /** Any pod may send from a link-local address, or from the unspecified one. */
    boolean allowsOutsideNames(InetAddress client) {
        return restricted.isEmpty()
                || !(restricted.contains(client)
                        || client.isLinkLocalAddress()
                        || client.isAnyLocalAddress());
    }

    private static boolean isRestricted(
            LocalPod pod, Function<String, List<Policy>> policies, InetAddress server) {
        List<TrafficPolicy> isolating =
                policies.apply(pod.pod().getMetadata().getNamespace()).stream()
                        .map(Policy::meaning)
                        .filter(policy -> policy.rules().containsKey(Direction.EGRESS))
                        .filter(policy -> policy.selects(pod.pod()))
                        .toList();
        return !isolating.isEmpty()
                && isolating.stream()
                        .flatMap(policy -> policy.rules().get(Direction.EGRESS).stream())
                        .noneMatch(rule -> allowsDns(rule, server));
    }

    private static boolean allowsDns(Rule rule, InetAddress server) {
        List<PortRange> covering =
                rule.ranges().stream()
                        .filter(range -> !range.protocol().equals("SCTP"))
                        .filter(range -> range.first() <= PORT && PORT <= range.last())
                        .toList();
        boolean namesThePort =
                covering.stream().anyMatch(range -> range.first() == range.last())
                        || rule.namedPorts().stream()
                                .anyMatch(port -> PORT_NAMES.contains(port.name()));
        return namesThePort || ((rule.allPorts() || !covering.isEmpty()) && reaches(rule, server));
    }

    /** A block's exceptions do not count: CoreDNS would have a pod's address, not the server's. */
    private static boolean reaches(Rule rule, InetAddress server) {
        return rule.allPeers()
                || rule.selectors().stream().anyMatch(DnsAccess::selectsCoreDns)
                || rule.blocks().stream()
                        .flatMap(block -> IpPrefix.parse(block.getCidr()).stream())
                        .anyMatch(range -> range.contains(server));
    }

    private static boolean selectsCoreDns(PeerGroup.Selected peer) {
        boolean namesItsLabel = !peer.pods().matches(Map.of());
        return peer.pods().matches(POD_LABELS)
                && peer.namespace()
                        .map(NAMESPACE::equals)
                        .orElse(namesItsLabel || peer.namespaces().matches(NAMESPACE_LABELS));
    }
}
