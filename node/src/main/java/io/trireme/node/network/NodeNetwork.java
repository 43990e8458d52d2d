package io.trireme.node.network;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeSpec;
import io.trireme.api.io.IpLiteral;
import io.trireme.api.names.PodNetworkMode;
import io.trireme.api.pod.NodeAddresses;
import io.trireme.node.linux.IpFamily;
import io.trireme.node.linux.IpPrefix;

import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The network facts of a Node. Values that cannot be parsed are left out.
 *
 * @param created the creation time in RFC 3339, which sorts as text
 * @param podRanges none for a hollow node
 * @param addresses those that other machines can reach, the best one first; none for a hollow node
 * @param alwaysTunnel whether its pods are reached through VXLAN within a subnet too
 */
public record NodeNetwork(
        String name,
        String created,
        List<IpPrefix> podRanges,
        List<InetAddress> addresses,
        boolean alwaysTunnel,
        NodeEncryption encryption) {
    private static final String HOLLOW_LABEL = "trireme.io/hollow";

    public static NodeNetwork of(Node node) {
        Map<String, String> labels = requireNonNullElse(node.getMetadata().getLabels(), Map.of());
        boolean hollow = labels.containsKey(HOLLOW_LABEL);
        return new NodeNetwork(
                node.getMetadata().getName(),
                requireNonNullElse(node.getMetadata().getCreationTimestamp(), ""),
                hollow ? List.of() : podRanges(requireNonNullElse(node.getSpec(), new NodeSpec())),
                hollow ? List.of() : addresses(node),
                PodNetworkMode.TUNNEL_ALWAYS.equals(labels.get(PodNetworkMode.TUNNEL_LABEL)),
                NodeEncryption.of(
                        requireNonNullElse(node.getMetadata().getAnnotations(), Map.of())));
    }

    Optional<InetAddress> findAddress(IpFamily family) {
        return addresses.stream().filter(address -> IpFamily.of(address) == family).findFirst();
    }

    Optional<IpPrefix> findPodRange(IpFamily family) {
        return podRanges.stream().filter(range -> range.family() == family).findFirst();
    }

    private static List<IpPrefix> podRanges(NodeSpec spec) {
        List<String> texts = requireNonNullElse(spec.getPodCIDRs(), List.of());
        if (texts.isEmpty()) {
            return IpPrefix.parse(spec.getPodCIDR()).stream().toList();
        }
        return texts.stream().map(IpPrefix::parse).flatMap(Optional::stream).toList();
    }

    private static List<InetAddress> addresses(Node node) {
        return NodeAddresses.of(node).preferred().stream()
                .map(IpLiteral::toInet)
                .filter(ip ->
                        !ip.isLoopbackAddress()
                                && !ip.isAnyLocalAddress()
                                && !ip.isLinkLocalAddress()
                                && !ip.isMulticastAddress())
                .toList();
    }
}
