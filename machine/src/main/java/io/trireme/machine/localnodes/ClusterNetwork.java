package io.trireme.machine.localnodes;

import static io.trireme.machine.cluster.AddressPlan.GATEWAY;
import static io.trireme.machine.cluster.AddressPlan.LOAD_BALANCER_RANGE;
import static io.trireme.machine.cluster.AddressPlan.POD_RANGE;
import static io.trireme.machine.cluster.AddressPlan.SERVICE_RANGE;

import io.trireme.machine.cluster.AddressPlan;
import io.trireme.node.linux.CommandException;

import java.io.IOException;
import java.net.InetAddress;
import java.util.HexFormat;
import java.util.List;

/**
 * The network namespace of the servers. Its bridge holds their addresses, connects the nodes, and
 * is the nodes' default gateway.
 *
 * <p>The whole pod range is routed onto the bridge, and each node answers ARP requests for its own
 * pods (proxy ARP). So nothing here has to follow which node has which range. The load balancer
 * pool is routed there too, and the agents answer for it.
 */
record ClusterNetwork(Namespaces namespaces, AddressPlan addresses) {
    /** The DNS forwarder of slirp4netns. */
    static final String UPLINK_DNS = "10.0.2.3";

    private static final String BRIDGE = "cluster";
    private static final String UPLINK = "uplink";
    private static final String NODE_INTERFACE = "eth0";

    /** Creates what is missing of the bridge, its addresses and its routes. */
    void configure() throws IOException, InterruptedException {
        var commands = new StringBuilder("link set lo up\n");
        if (!namespaces.hasInterface(BRIDGE)) {
            commands.append("link add %s address %s type bridge\n".formatted(BRIDGE, mac(GATEWAY)));
        }
        commands.append("address replace %s/24 dev %s\n".formatted(GATEWAY, BRIDGE));
        for (var server : addresses.layout().servers()) {
            commands.append(
                    "address replace %s/24 dev %s\n"
                            .formatted(addresses.api(server).host(), BRIDGE));
        }
        commands.append("link set %s up\n".formatted(BRIDGE));
        commands.append("route replace %s dev %s\n".formatted(POD_RANGE, BRIDGE));
        commands.append("route replace %s dev %s\n".formatted(LOAD_BALANCER_RANGE, BRIDGE));
        // Packets for a Service that does not exist must not leave through the uplink.
        commands.append("route replace unreachable " + SERVICE_RANGE);
        namespaces.ip(commands.toString());
        // Also without an uplink: only a router answers "network unreachable", so pulls fail fast.
        namespaces.sysctl(1, "ipv4/ip_forward");
    }

    /**
     * Connects a node to the bridge unless it is connected. The device group lets the servers,
     * which are no nodes, reach pods under WireGuard too.
     */
    void connect(String name, Namespaces node) throws IOException, InterruptedException {
        // Named by pid: the link of the node's previous boot disappears only after a while.
        String link = "veth" + node.pid();
        String address = addresses.node(name);
        if (!namespaces.hasInterface(link)) {
            disconnect(node);
            namespaces.ip(
                    "link add %s up master %s type veth peer name %s address %s netns %d"
                            .formatted(link, BRIDGE, NODE_INTERFACE, mac(address), node.pid()));
        }
        node.ip(
                """
                link set lo up
                address replace %2$s/24 dev %1$s
                link set %1$s group 116 up
                route replace default via %3$s\
                """
                        .formatted(NODE_INTERFACE, address, GATEWAY));
        node.sysctl(1, "ipv4/conf/" + NODE_INTERFACE + "/proxy_arp");
        node.sysctl(0, "ipv4/neigh/" + NODE_INTERFACE + "/proxy_delay");
    }

    /** Removes the link to a previous network namespace, which the kernel may be removing too. */
    private static void disconnect(Namespaces node) throws IOException, InterruptedException {
        try {
            if (node.hasInterface(NODE_INTERFACE)) {
                node.ip("link delete " + NODE_INTERFACE);
            }
        } catch (CommandException e) {
            if (node.hasInterface(NODE_INTERFACE)) {
                throw e;
            }
        }
    }

    /** The command that connects this namespace to the caller's network, in user mode. */
    List<String> uplinkCommand() {
        return List.of(
                "slirp4netns",
                "--configure",
                "--disable-host-loopback",
                String.valueOf(namespaces.pid()),
                UPLINK);
    }

    boolean hasUplink() throws IOException {
        return namespaces.hasDefaultRouteThrough(UPLINK);
    }

    /** slirp4netns accepts packets only from its own subnet. */
    void masqueradeUplink() throws InterruptedException {
        namespaces.runInNetwork(
                """
                add table ip %1$s
                add chain ip %1$s postrouting { type nat hook postrouting priority srcnat; }
                flush chain ip %1$s postrouting
                add rule ip %1$s postrouting oifname "%1$s" masquerade
                """
                        .formatted(UPLINK),
                "nft",
                "-f",
                "-");
    }

    /** Derived from the IP address, so that ARP caches stay valid when a machine restarts. */
    private static String mac(String address) {
        return "02:00:"
                + HexFormat.ofDelimiter(":").formatHex(InetAddress.ofLiteral(address).getAddress());
    }
}
