package io.trireme.node.linux;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.List;

/** The kernel queues its events before a command returns, so nothing here waits. */
@Tag("root")
final class RoutingEventsIT {
    @Test
    void damageIsAnEventButPodsAndRenewalsAreNot() throws Exception {
        try (var node = NetworkNamespace.open();
                var events = node.call(() -> RoutingEvents.open(SocketNamespace.OF_THIS_PROCESS))) {
            node.ip(
                    """
                    link add trireme0 up type bridge
                    address add 10.244.0.1/24 dev trireme0
                    address add 10.96.0.10/32 dev lo scope host
                    route add 10.244.1.0/24 dev trireme0 proto 116
                    route add fd44::/64 dev trireme0 proto 116
                    rule add priority 116 table 116\
                    """);
            node.run("sh", "-c", "echo 1 >/proc/sys/net/ipv4/ip_forward");
            assertTrue(events.drain());

            node.ip(
                    """
                    link add veth0 up master trireme0 type veth peer name veth1
                    link set veth1 up
                    link delete veth0
                                link add veth2 up master trireme0 type veth peer name veth3
                    address replace 10.244.0.1/24 dev trireme0
                    route add 192.0.2.0/24 dev trireme0
                    route delete 192.0.2.0/24\
                    """);
            assertFalse(events.drain());

            for (String damage :
                    List.of(
                            "ip route delete 10.244.1.0/24",
                            "ip route delete fd44::/64",
                            "ip rule delete priority 116",
                            "ip link set veth2 nomaster",
                            "ip address delete 10.96.0.10/32 dev lo",
                            "ip -4 address flush dev trireme0",
                            "echo 0 >/proc/sys/net/ipv4/ip_forward",
                            "ip link set trireme0 down",
                            "ip link delete trireme0")) {
                node.run("sh", "-c", damage);
                assertTrue(events.drain(), damage);
            }
        }
    }

    @Test
    void lostEventsCountAsDamage() throws Exception {
        try (var node = NetworkNamespace.open();
                var events = node.call(() -> RoutingEvents.open(SocketNamespace.OF_THIS_PROCESS))) {
            node.ip("route add 192.0.2.0/24 dev lo\nroute delete 192.0.2.0/24\n".repeat(5000));

            assertTrue(events.drain());
        }
    }
}
