package io.trireme.node.network;

import io.trireme.node.linux.CommandException;
import io.trireme.node.linux.Commands;
import io.trireme.node.linux.KernelMonitor;
import io.trireme.node.linux.NftObject;
import io.trireme.node.linux.NftObject.Chain;
import io.trireme.node.linux.NftObject.Element;
import io.trireme.node.linux.NftObject.NamedSet;

import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The nftables table that keeps pods away from the cloud's metadata service. It filters all that
 * the node forwards, after DNAT, so it needs no knowledge of pods, Services or the CNI plugin.
 */
public final class MetadataGuard implements AutoCloseable {
    static final String TABLE = "inet trireme-metadata";

    private static final List<String> IPV4 =
            List.of(
                    "169.254.0.0/16", // Most clouds. RFC 3927 forbids forwarding to this range.
                    "100.100.100.200", // Alibaba
                    "168.63.129.16", // Azure's WireServer
                    "192.0.0.192"); // Oracle

    private static final List<String> IPV6 =
            List.of(
                    "fd00:ec2::254", // AWS
                    "fd20:ce::254", // Google
                    "fd00:c1::a9fe:a9fe", // Oracle
                    "fd00:42::42", // Scaleway
                    "fd00:a9fe:a9fe::1", // Akamai
                    "fe80::a9fe:a9fe"); // OpenStack

    private final GuardTable table;

    private MetadataGuard(Commands commands) {
        this.table = new GuardTable(commands, TABLE, "metadata4", MetadataGuard::rules);
    }

    /**
     * Returns once the rules are in the kernel, and restores them from then on.
     *
     * @param marker a file that exists while the table may
     */
    public static MetadataGuard open(Path marker, Commands commands)
            throws IOException, InterruptedException {
        var guard = new MetadataGuard(commands);
        try {
            guard.table.sync();
        } catch (CommandException e) {
            throw new IOException("cannot deny pods the metadata service: " + e.getMessage(), e);
        }
        guard.table.start(marker);
        return guard;
    }

    /** Deletes the rules of an earlier run. */
    public static void disable(Path marker, Commands commands)
            throws IOException, InterruptedException {
        GuardTable.delete(commands, TABLE, marker);
    }

    /** Restores the table as soon as the monitor reports a flush. */
    public void watch(KernelMonitor kernel) {
        table.watch(kernel);
    }

    /** Leaves the rules in the kernel. */
    @Override
    public void close() {
        table.close();
    }

    private static Set<NftObject> rules() {
        var objects = new LinkedHashSet<NftObject>();
        objects.add(NamedSet.set("metadata4", "type ipv4_addr; flags interval;"));
        objects.add(NamedSet.set("metadata6", "type ipv6_addr;"));
        IPV4.forEach(range -> objects.add(new Element("metadata4", range, "")));
        IPV6.forEach(address -> objects.add(new Element("metadata6", address, "")));
        objects.add(
                new Chain(
                        "deny",
                        List.of(
                                // Azure's load balancers probe from a metadata address.
                                "ct direction reply tcp flags & (syn | ack) != syn accept",
                                // Clouds also serve DNS and NTP at these addresses.
                                "udp dport { 53, 123 } accept",
                                "tcp dport 53 accept",
                                "meta l4proto tcp reject with tcp reset",
                                "drop")));
        List<String> match =
                List.of("ip daddr @metadata4 goto deny", "ip6 daddr @metadata6 goto deny");
        objects.add(new Chain(GuardTable.CHAIN, "type filter hook forward priority -10;", match));
        // A proxy on the host's network, such as an ingress controller, connects to any Service.
        objects.add(
                new Chain(
                        "guard-output",
                        "type filter hook output priority -10;",
                        match.stream().map(rule -> "ct status dnat " + rule).toList()));
        return objects;
    }
}
