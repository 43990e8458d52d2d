package io.trireme.api.names;

import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The values of the setting {@code pod-network}, and the names by which Nodes carry it. */
public enum PodNetworkMode {
    /** Plain routes within a subnet, and VXLAN between subnets. */
    ROUTES,
    VXLAN,
    WIREGUARD;

    /** The mode, unless that is {@link #ROUTES}. A node cannot set it. */
    public static final String ANNOTATION = "networking.trireme.io/pod-network";

    /** The ranges of all pods, separated by a comma. */
    public static final String CLUSTER_CIDR_ANNOTATION = "networking.trireme.io/cluster-cidr";

    /** The public key, which an agent publishes once its WireGuard device works. */
    public static final String KEY_ANNOTATION = "networking.trireme.io/wireguard-key";

    /** With the value {@link #TUNNEL_ALWAYS}, agents of every release use VXLAN within a subnet. */
    public static final String TUNNEL_LABEL = "networking.trireme.io/tunnel";

    public static final String TUNNEL_ALWAYS = "always";

    public static Optional<PodNetworkMode> find(String text) {
        return Stream.of(values()).filter(mode -> mode.text().equals(text)).findFirst();
    }

    public static PodNetworkMode of(Map<String, String> nodeAnnotations) {
        return find(nodeAnnotations.get(ANNOTATION)).orElse(ROUTES);
    }

    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** The reason why a cluster cannot change from this mode to another. */
    public Optional<String> findObstacleTo(PodNetworkMode next) {
        if ((this == WIREGUARD) == (next == WIREGUARD)) {
            return Optional.empty();
        }
        String reason =
                this == WIREGUARD
                        ? "a node that has used WireGuard never sends pods' traffic in clear text"
                        : "running pods have an MTU that leaves no space for WireGuard, and nodes cannot reach each other until both have changed";
        return Optional.of(
                "pod-network cannot change from %s to %s: %s; choose it when you create a cluster (docs/concepts/networking.md)"
                        .formatted(text(), next.text(), reason));
    }
}
