package io.trireme.api.pod;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodIP;
import io.fabric8.kubernetes.api.model.networking.v1.IPBlock;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyPeer;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyPort;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicySpec;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The meaning of a NetworkPolicy, on which the control plane and the nodes must agree.
 *
 * @param rules has a key for each direction in which the selected pods are isolated
 * @param tooLarge whether it exceeds {@link #TERMS_MAX}; it then isolates and allows nothing
 */
public record TrafficPolicy(
        String namespace, LabelMatcher pods, Map<Direction, List<Rule>> rules, boolean tooLarge) {
    /** The limit of rules, peer selectors and named ports together. Each costs a kernel rule. */
    public static final int TERMS_MAX = 1000;

    private static final int PORT_MAX = 65535;

    public enum Direction {
        INGRESS,
        EGRESS
    }

    /** Ports from {@code first} to {@code last}, both included. */
    public record PortRange(String protocol, int first, int last) {}

    /** Traffic that is allowed: with any of the peers, to any of the ports. */
    public record Rule(
            List<PeerGroup.Selected> selectors,
            List<IPBlock> blocks,
            boolean allPeers,
            List<PortRange> ranges,
            List<PeerGroup.NamedPort> namedPorts) {
        public boolean allPorts() {
            return ranges.isEmpty() && namedPorts.isEmpty();
        }
    }

    public static TrafficPolicy of(NetworkPolicy policy) {
        String namespace = policy.getMetadata().getNamespace();
        NetworkPolicySpec spec = requireNonNullElse(policy.getSpec(), new NetworkPolicySpec());
        List<String> types = spec.getPolicyTypes();
        var rules = new EnumMap<Direction, List<Rule>>(Direction.class);
        if (types.isEmpty() || types.contains("Ingress")) {
            rules.put(
                    Direction.INGRESS,
                    spec.getIngress().stream()
                            .map(rule -> rule(namespace, rule.getFrom(), rule.getPorts()))
                            .toList());
        }
        if (types.isEmpty() ? !spec.getEgress().isEmpty() : types.contains("Egress")) {
            rules.put(
                    Direction.EGRESS,
                    spec.getEgress().stream()
                            .map(rule -> rule(namespace, rule.getTo(), rule.getPorts()))
                            .toList());
        }
        int terms =
                rules.values().stream()
                        .flatMap(List::stream)
                        .mapToInt(rule -> 1 + rule.selectors().size() + rule.namedPorts().size())
                        .sum();
        if (terms > TERMS_MAX) {
            rules.replaceAll((_, _) -> List.of());
        }
        var pods = LabelMatcher.of(requireNonNullElse(spec.getPodSelector(), new LabelSelector()));
        return new TrafficPolicy(namespace, pods, rules, terms > TERMS_MAX);
    }

    /** Whether policies can select a pod, as their subject or as a peer. */
    public static boolean canSelect(Pod pod) {
        return pod.getSpec() != null
                && !Boolean.TRUE.equals(pod.getSpec().getHostNetwork())
                && !PodStates.finished(pod);
    }

    /** The addresses in a pod's status, if policies can select it. */
    public static List<String> addressesOf(Pod pod) {
        return pod.getStatus() != null && canSelect(pod)
                ? pod.getStatus().getPodIPs().stream().map(PodIP::getIp).toList()
                : List.of();
    }

    public boolean selects(Pod pod) {
        return namespace.equals(pod.getMetadata().getNamespace())
                && pods.matches(pod.getMetadata().getLabels());
    }

    /** The groups that have to be published. A node resolves the named ports of ingress itself. */
    public List<PeerGroup> publishedGroups() {
        return Stream.<PeerGroup>concat(
                        rules.values().stream()
                                .flatMap(List::stream)
                                .flatMap(rule -> rule.selectors().stream()),
                        rules.getOrDefault(Direction.EGRESS, List.of()).stream()
                                .flatMap(rule -> rule.namedPorts().stream()))
                .toList();
    }

    private static Rule rule(
            String namespace, List<NetworkPolicyPeer> peers, List<NetworkPolicyPort> ports) {
        var ranges = new ArrayList<PortRange>();
        var named = new ArrayList<PeerGroup.NamedPort>();
        for (NetworkPolicyPort port : ports) {
            String protocol = requireNonNullElse(port.getProtocol(), "TCP");
            if (port.getPort() == null) {
                ranges.add(new PortRange(protocol, 0, PORT_MAX));
            } else if (port.getPort().getValue() instanceof Integer first) {
                ranges.add(
                        new PortRange(
                                protocol, first, requireNonNullElse(port.getEndPort(), first)));
            } else {
                named.add(new PeerGroup.NamedPort(port.getPort().getStrVal(), protocol));
            }
        }
        return new Rule(
                peers.stream()
                        .filter(peer ->
                                peer.getPodSelector() != null
                                        || peer.getNamespaceSelector() != null)
                        .map(peer -> PeerGroup.Selected.of(namespace, peer))
                        .toList(),
                peers.stream().map(NetworkPolicyPeer::getIpBlock).filter(Objects::nonNull).toList(),
                peers.isEmpty(),
                ranges,
                named);
    }
}
