package io.trireme.node.loadbalancer;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServicePort;
import io.trireme.node.linux.IpFamily;
import io.trireme.node.linux.Transaction;

import java.net.InetAddress;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The nftables table that admits only a Service's ports at its announced address. Other packets
 * would circle between the node and its gateway, or reach the node's sockets and node ports while
 * the kernel has the address. The table runs after conntrack and before the service proxy.
 */
final class ClosedPorts {
    static final String TABLE = "inet trireme-load-balancer";
    private static final Set<String> PROTOCOLS = Set.of("TCP", "UDP", "SCTP");

    private ClosedPorts() {}

    /** A script that replaces the table, or deletes it if there is no address. */
    static String script(Map<InetAddress, Service> held) {
        String delete = Transaction.deleteTable(TABLE);
        if (held.isEmpty()) {
            return delete;
        }
        var open = new StringBuilder();
        var announced = new StringBuilder();
        for (IpFamily family : IpFamily.values()) {
            var addresses = new TreeSet<String>();
            var frontends = new TreeSet<String>();
            held.forEach((address, service) -> {
                if (IpFamily.of(address) == family) {
                    addresses.add(address.getHostAddress());
                    frontends.addAll(frontends(address, service));
                }
            });
            String destination = family.nftHeader() + " daddr";
            announced.append(rule(destination, addresses, "goto announced"));
            open.append(
                    rule(
                            destination + " . meta l4proto . th dport",
                            frontends,
                            "ct state new accept"));
        }
        return delete
                + """
                table %s {
                chain announced {
                ct state established,related accept
                %sicmpv6 type nd-neighbor-solicit fib daddr type local accept
                ct state new meta l4proto tcp reject with tcp reset
                ct state new reject
                drop
                }
                chain prerouting {
                type filter hook prerouting priority -110;
                %s}
                }
                """
                        .formatted(TABLE, open, announced);
    }

    private static List<String> frontends(InetAddress address, Service service) {
        List<ServicePort> ports = requireNonNullElse(service.getSpec().getPorts(), List.of());
        return ports.stream()
                .filter(port -> PROTOCOLS.contains(protocol(port)) && port.getPort() != null)
                .map(port ->
                        "%s . %s . %s"
                                .formatted(
                                        address.getHostAddress(),
                                        protocol(port).toLowerCase(Locale.ROOT),
                                        port.getPort()))
                .toList();
    }

    private static String protocol(ServicePort port) {
        return requireNonNullElse(port.getProtocol(), "TCP");
    }

    private static String rule(String key, SortedSet<String> elements, String action) {
        return elements.isEmpty()
                ? ""
                : "%s { %s } %s\n".formatted(key, String.join(", ", elements), action);
    }
}
