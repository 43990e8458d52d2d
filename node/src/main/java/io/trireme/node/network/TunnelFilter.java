package io.trireme.node.network;

import io.trireme.node.linux.IpFamily;

import java.util.List;

/**
 * The rules that drop VXLAN packets which other machines or pods send to nodes, also through a
 * Service. A node would unwrap such a packet, and trust the source address inside.
 */
final class TunnelFilter {
    private static final String TUNNELED =
            "udp dport %d @th,96,24 %d".formatted(Devices.VXLAN_PORT, Devices.VXLAN_ID);

    private TunnelFilter() {}

    /** Commands for a flushed table that has the sets of pods and nodes of these families. */
    static String script(String table, List<IpFamily> families) {
        var script =
                new StringBuilder(
                        """
                        add chain $table tunnel-input { type filter hook input priority -10; }
                        add chain $table tunnel-forward { type filter hook forward priority -10; }
                        add chain $table tunnel
                        add rule $table tunnel iifname "%s" drop
                        add rule $table tunnel ct status dnat drop
                        """
                                .formatted(NetworkPlan.BRIDGE));
        for (IpFamily family : families) {
            // Pods may have a tunnel of their own between them, as in a nested cluster.
            script.append(
                    """
                    add rule $table tunnel-forward $tunneled %1$s daddr @pods%2$d accept
                    add rule $table tunnel-input $tunneled %1$s saddr != @nodes%2$d drop
                    add rule $table tunnel %1$s saddr @pods%2$d drop
                    add rule $table tunnel %1$s daddr @pods%2$d drop
                    """
                            .formatted(family.nftHeader(), family.version()));
        }
        script.append(
                """
                add rule $table tunnel-input $tunneled goto tunnel
                add rule $table tunnel-forward $tunneled goto tunnel
                """);
        return script.toString().replace("$tunneled", TUNNELED).replace("$table", table);
    }
}
