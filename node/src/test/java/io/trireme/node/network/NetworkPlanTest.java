package io.trireme.node.network;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.fabric8.kubernetes.api.model.Node;
import io.trireme.api.names.PodNetworkMode;
import io.trireme.node.linux.IpPrefix;
import io.trireme.node.linux.Links;

import org.junit.jupiter.api.Test;

import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

final class NetworkPlanTest {
    private static final Node SELF = node("self", "10.244.0.0/24", "192.168.1.1");

    @Test
    void nodeInTheSameSubnetGetsADirectRoute() {
        NetworkPlan plan = plan(node("a", "10.244.1.0/24", "192.168.1.2"));

        assertEquals(List.of("254 10.244.1.0/24 192.168.1.2 eth0"), routes(plan));
        assertEquals(List.of(), plan.tunnelPeers());
        assertEquals(8950, plan.mtu());
    }

    @Test
    void nodeInAnotherSubnetIsReachedThroughTheTunnel() {
        NetworkPlan plan = plan(node("a", "10.244.1.0/24", "192.168.2.2"));

        assertEquals(
                List.of(
                        "254 10.244.1.0/24 10.244.1.1 trireme-vxlan",
                        "116 192.168.2.2/32 10.244.1.1 trireme-vxlan"),
                routes(plan));
        // The MAC address begins the MD5 sum of "a". Nodes of other versions rely on it.
        assertEquals(
                List.of(new TunnelPeer(ip("10.244.1.1"), "0e:c1:75:b9:c0:f1", ip("192.168.2.2"))),
                plan.tunnelPeers());
    }

    @Test
    void nodesWithoutAUsableAddressAreReportedUnlessHollow() {
        Node hollow = node("hollow", "10.244.1.0/24", "192.168.1.2");
        hollow.getMetadata().setLabels(Map.of("trireme.io/hollow", "true"));

        NetworkPlan plan =
                plan(
                        hollow,
                        node("loopback", "10.244.2.0/24", "127.0.0.2"),
                        node("new", "10.244.3.0/24"));

        assertEquals(List.of(), routes(plan));
        assertEquals(
                List.of("node loopback has no usable address", "node new has no usable address"),
                plan.problems());
        assertEquals(List.of(ip("192.168.1.1")), plan.nodeAddresses());
    }

    @Test
    void nodeKeepsItsRouteWhenTheCloudListsItsAddressAsExternal() {
        Node onlyPublic = node("a", "10.244.1.0/24", "192.168.1.2");
        Node both = node("b", "10.244.2.0/24", "10.0.0.3", "192.168.1.3");
        both.getMetadata()
                .setAnnotations(Map.of("alpha.kubernetes.io/provided-node-ip", "192.168.1.3"));
        for (Node node : List.of(onlyPublic, both)) {
            node.getStatus().getAddresses().getLast().setType("ExternalIP");
        }

        assertEquals(
                List.of("254 10.244.1.0/24 192.168.1.2 eth0", "254 10.244.2.0/24 192.168.1.3 eth0"),
                routes(plan(onlyPublic, both)));
    }

    @Test
    void badNodesAreReportedAndDoNotAffectOthers() {
        Node older = node("z-older", "10.244.1.0/24", "192.168.1.2");
        older.getMetadata().setCreationTimestamp("2001-01-01T00:00:00Z");

        NetworkPlan plan =
                plan(
                        node("a", "10.244.1.128/25", "192.168.1.3"),
                        node("b", "192.168.0.0/16", "192.168.1.4"),
                        node("c", "10.244.3.0/24", "192.168.1.1"),
                        node("d", "10.244.4.0/24", "fd00::4"),
                        node("e", "10.244.5.0/24; reboot", "192.168.1.5"),
                        older);

        assertEquals(List.of("254 10.244.1.0/24 192.168.1.2 eth0"), routes(plan));
        assertEquals(
                List.of(
                        "node a, pod range 10.244.1.128/25: it overlaps the pod range of another node",
                        "node b, pod range 192.168.0.0/16: it contains the address of a node",
                        "node c, pod range 10.244.3.0/24: the node has the same address as this one",
                        "node d, pod range 10.244.4.0/24: the node has no address in the family of this node's"),
                plan.problems());
    }

    @Test
    void addressOnNoDeviceIsAnError() {
        var failure =
                assertThrows(
                        IllegalStateException.class,
                        () ->
                                NetworkPlan.of(
                                        NodeNetwork.of(SELF),
                                        List.of(),
                                        List.of(),
                                        new Links(List.of())));

        assertEquals("no network device has the node's address 192.168.1.1", failure.getMessage());
    }

    @Test
    void wireGuardGivesNoNodeTheKeyOrTheAddressOfAnother() {
        NetworkPlan plan =
                planOn(
                        withKey(node("self", "10.244.0.0/24", "192.168.1.1"), 'S'),
                        withKey(
                                node(
                                        "a",
                                        "10.244.1.0/24",
                                        "192.168.1.2",
                                        "192.168.1.9",
                                        "10.244.2.5"),
                                'A'),
                        withKey(node("b", "10.244.2.0/24", "192.168.1.3"), 'A'),
                        withKey(node("c", "10.244.3.0/24", "192.168.1.4"), 'S'),
                        withKey(node("d", "10.244.4.0/24", "192.168.1.9"), ' '));

        var allowed =
                Set.of(
                        IpPrefix.parse("10.244.1.0/24").orElseThrow(),
                        IpPrefix.of(ip("192.168.1.2")));
        assertEquals(
                List.of(new WireGuardPlan.Peer("192.168.1.2:51830", allowed)),
                List.copyOf(plan.wireGuard().orElseThrow().peers().values()));
        assertEquals(
                List.of(
                        "node a: another Node also has the address 192.168.1.9",
                        "node b: it has the WireGuard key of another node",
                        "node c: it has the WireGuard key of another node",
                        "node d: another Node also has the address 192.168.1.9",
                        "node d: it has published no WireGuard key"),
                plan.problems());
        assertEquals(
                List.of("trireme-wg"),
                plan.routes().stream().map(Route::device).distinct().toList());
        assertEquals(8940, plan.mtu());
    }

    private static Node withKey(Node node, char letter) {
        node.getMetadata()
                .setAnnotations(
                        Map.of(
                                PodNetworkMode.ANNOTATION,
                                "wireguard",
                                PodNetworkMode.KEY_ANNOTATION,
                                String.valueOf(letter).repeat(42) + "A="));
        return node;
    }

    private static NetworkPlan plan(Node... others) {
        return planOn(SELF, others);
    }

    private static NetworkPlan planOn(Node self, Node... others) {
        var address =
                new Links.Address(
                        ip("192.168.1.1"), IpPrefix.parse("192.168.1.0/24").orElseThrow());
        var links =
                new Links(
                        List.of(
                                new Links.Link(
                                        "eth0",
                                        "",
                                        9000,
                                        true,
                                        "",
                                        List.of(address),
                                        Optional.empty())));
        return NetworkPlan.of(
                NodeNetwork.of(self),
                Stream.concat(Stream.of(self), Stream.of(others)).map(NodeNetwork::of).toList(),
                List.of(),
                links);
    }

    private static List<String> routes(NetworkPlan plan) {
        return plan.routes().stream()
                .map(route ->
                        "%d %s %s %s"
                                .formatted(
                                        route.table(),
                                        route.destination(),
                                        route.gateway().orElseThrow().getHostAddress(),
                                        route.device()))
                .toList();
    }

    private static Node node(String name, String podRange, String... addresses) {
        Node node = TestCluster.nodeObject(name, List.of(podRange), addresses);
        node.getMetadata().setCreationTimestamp("2002-01-01T00:00:00Z");
        return node;
    }

    private static InetAddress ip(String text) {
        return InetAddress.ofLiteral(text);
    }
}
