package io.trireme.node.network;

import static io.trireme.node.network.TestCluster.eventually;
import static io.trireme.node.network.TestHost.PORT;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.trireme.client.ApiClient;
import io.trireme.node.linux.Commands;
import io.trireme.node.linux.NetworkNamespace;
import io.trireme.node.network.TestHost.Reply;
import io.trireme.node.task.HealthTracker;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Real packets between real namespaces. The tests share one {@link TestCluster}. */
@Tag("root")
final class PodNetworkIT {
    private static final List<TestHost> pods = new ArrayList<>();
    private static TestCluster cluster;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        cluster = new TestCluster(directory);
        for (int node : List.of(1, 1, 2, 3)) {
            pods.add(cluster.pod("pod" + pods.size(), cluster.node(node)));
        }
    }

    @AfterAll
    static void stop() throws Exception {
        cluster.close();
    }

    @Test
    void podsAndNodesReachEachOtherWithoutNat() throws Exception {
        assertAllReachEachOther();
    }

    private static void assertAllReachEachOther() throws Exception {
        List<TestHost> all =
                Stream.concat(pods.stream(), Stream.of(1, 2, 3).map(cluster::node)).toList();
        for (TestHost client : all) {
            for (TestHost server : all) {
                for (String address : List.of(server.ipv4(), server.ipv6())) {
                    try (Socket socket = client.connect(address, PORT, TestHost.LONG)) {
                        assertEquals(
                                new Reply(server.name(), socket.getLocalAddress()),
                                TestHost.exchange(socket, ""));
                    }
                }
            }
        }
    }

    @Test
    void labelOnOneNodeMovesBothEndsOfASubnetIntoTheTunnel() throws Exception {
        labelTunnel(true);
        try {
            assertAllReachEachOther();
        } finally {
            labelTunnel(false);
        }
    }

    private static void labelTunnel(boolean always) throws Exception {
        var nodes = new ApiClient(cluster.api()).resource(Node.class);
        Node node = nodes.require("", "node1");
        node.getMetadata()
                .setLabels(Map.of("networking.trireme.io/tunnel", always ? "always" : ""));
        nodes.update(node);
        for (int from : List.of(1, 2)) {
            // The IPv6 route to the other node is the last change of the sync.
            NetworkNamespace namespace = cluster.node(from).namespace();
            String route = cluster.node(3 - from).ipv6() + " via fe80:";
            eventually().until(() -> state(namespace).contains(route) == always);
        }
    }

    @Test
    void nodeGetsNoCniConfigurationWhileNftFails(@TempDir Path directory) throws Exception {
        TestHost node = cluster.node(1);
        Path failures = Files.createFile(directory.resolve("failures"));
        String failNft =
                "if [ $1 = nft ] && [ ! -e \"$0.end\" ]; then echo >>\"$0\"; exit 1; fi; exec \"$@\"";
        Path cniConfig = directory.resolve(CniConfig.FILE_NAME);
        var commands =
                new Commands(
                        List.of(
                                "nsenter",
                                "--net=" + node.namespace().path(),
                                "sh",
                                "-c",
                                failNft,
                                failures.toString()));
        var config = new PodNetworkConfig(directory, directory.resolve("ipam"));
        try (var network =
                PodNetwork.open(config, cluster.context(node), commands, Duration.ofHours(1))) {
            eventually().until(() -> Files.size(failures) >= 2);
            assertFalse(Files.exists(cniConfig));
            assertTrue(network.health().health().cause().contains("nft -f - exited with code 1"));

            Files.createFile(directory.resolve("failures.end"));

            eventually().until(() -> Files.exists(cniConfig));
            assertEquals(HealthTracker.State.HEALTHY, network.health().health().state());
        }
    }

    @Test
    void nodeWithoutAPodRangeIsHealthy(@TempDir Path directory) throws Exception {
        TestHost host = cluster.outside();
        var nodes = new ApiClient(cluster.api()).resource(Node.class);
        Node node =
                nodes.create(
                        new NodeBuilder()
                                .withNewMetadata()
                                .withName(host.name())
                                .endMetadata()
                                .build());
        var config = new PodNetworkConfig(directory, directory, directory);
        try (var network =
                PodNetwork.open(
                        config,
                        cluster.context(host),
                        host.namespace().commands(),
                        Duration.ofHours(1))) {
            eventually()
                    .until(() -> network.health().health().state() == HealthTracker.State.HEALTHY);
        } finally {
            nodes.delete(node);
        }
    }

    @Test
    void egressIsMasqueraded() throws Exception {
        TestHost outside = cluster.outside();

        assertEquals(
                new Reply(outside, cluster.node(1).ipv4()),
                pods.getFirst().tcp(outside.ipv4(), PORT));
        assertEquals(
                new Reply(outside, cluster.node(1).ipv6()),
                pods.getFirst().tcp(outside.ipv6(), PORT));
    }

    @Test
    void fullSizedPacketsFitThroughTheTunnel() throws Exception {
        TestHost client = pods.getFirst();
        TestHost server = pods.getLast();

        assertTrue(client.namespace().run("ip", "link", "show", "eth0").contains(" mtu 1450 "));
        try (Socket socket = client.connect(server.ipv4(), PORT, TestHost.LONG)) {
            assertEquals(
                    new Reply(server, client.ipv4()),
                    TestHost.exchange(socket, "x".repeat(1_000_000)));
        }
    }

    @Test
    void routesFollowANodeAndForeignRoutesStay() throws Exception {
        var nodes = new ApiClient(cluster.api()).resource(Node.class);
        NetworkNamespace node = cluster.node(2).namespace();
        node.ip("route add 10.244.7.0/24 via 192.168.1.77 proto static");
        String before = state(node);

        Node added =
                nodes.create(
                        TestCluster.nodeObject("node7", List.of("10.244.7.0/24"), "192.168.1.7"));
        eventually().until(() -> state(node).contains("10.244.7.0/24 via 192.168.1.7 dev eth0"));
        added.getStatus().getAddresses().getFirst().setAddress("192.168.2.7");
        Node moved = nodes.updateStatus(added);
        eventually()
                .until(() ->
                        state(node).contains("10.244.7.0/24 via 10.244.7.1 dev trireme-vxlan"));
        assertFalse(state(node).contains("via 192.168.1.7 "));
        nodes.delete(moved);

        eventually().untilAsserted(() -> assertEquals(before, state(node)));
    }

    @Test
    void restartChangesNothingAndDamageIsRepaired() throws Exception {
        NetworkNamespace node = cluster.node(3).namespace();
        Path config = cluster.cniConfig(cluster.node(3));
        String before = state(node);
        var written = Files.getLastModifiedTime(config);
        String device = node.run("ip", "link", "show", NetworkPlan.VXLAN);
        node.ip("route add 10.244.99.0/24 dev eth0 proto 116 metric 116");

        cluster.restartNetwork(3, Duration.ofMillis(200));
        eventually().untilAsserted(() -> assertEquals(before, state(node)));
        assertEquals(device, node.run("ip", "link", "show", NetworkPlan.VXLAN));
        node.run("nft", "flush table inet trireme-network");
        node.ip("link delete " + NetworkPlan.VXLAN + "\nrule delete priority 116");

        eventually().ignoreExceptions().untilAsserted(() -> assertEquals(before, state(node)));
        assertEquals(written, Files.getLastModifiedTime(config));
        assertEquals(
                new Reply(pods.getFirst(), pods.getLast().ipv4()),
                pods.getLast().tcp(pods.getFirst().ipv4(), PORT));
        cluster.restartNetwork(3, Duration.ofHours(1));
    }

    /** The periodic sync is an hour away. */
    @Test
    void damageIsRepairedOnTheKernelsEvents() throws Exception {
        NetworkNamespace node = cluster.node(3).namespace();
        String before = state(node);
        String veth = new CniCache(cluster.cniCache(cluster.node(3))).list().getFirst().device();
        try (var kernel = cluster.node(3).monitor()) {
            cluster.network(3).watch(kernel);
            for (String damage :
                    List.of(
                            "ip route flush proto 116; ip -4 address flush dev trireme0; nft flush ruleset",
                            "ip link delete trireme0",
                            "ip link set " + veth + " nomaster",
                            "ip route flush dev trireme0",
                            "cd /proc/sys/net; echo 0 | tee ipv4/ip_forward bridge/bridge-nf-call-iptables")) {
                node.run("sh", "-ec", damage);

                eventually().alias(damage).untilAsserted(() -> assertEquals(before, state(node)));
                assertEquals("pod0", pods.getLast().tcp(pods.getFirst().ipv4(), PORT).server());
                assertEquals("pod0", pods.getLast().tcp(pods.getFirst().ipv6(), PORT).server());
            }
        }
    }

    @Test
    void hostPortIsRestoredAfterAFlushUntilItsSandboxIsGone() throws Exception {
        TestHost node = cluster.node(1);
        cluster.pod("stale", node, 18081);
        node.namespace()
                .ip(
                        "link delete "
                                + new CniCache(cluster.cniCache(node)).list().getLast().device());
        cluster.pod("mapped", node, 18080);
        // portmap rejects this pod, which comes first.
        cluster.pod("broken", node, 18082);
        Path broken = cluster.cniCache(node).resolve("trireme-broken-eth0");
        Files.writeString(broken, Files.readString(broken).replace(":18082", ":0"));
        try (var kernel = node.monitor()) {
            cluster.network(1).watch(kernel);

            node.namespace().run("nft", "flush", "ruleset");

            for (String address : List.of(node.ipv4(), node.ipv6())) {
                eventually()
                        .until(
                                () -> cluster.outside().tcp(address, 18080).server(),
                                "mapped"::equals);
            }
            Files.delete(broken);
            Files.delete(cluster.cniCache(node).resolve("trireme-mapped-eth0"));
            eventually().until(() -> !node.namespace().run("iptables-save").contains("--dport"));
            eventually().until(() -> state(node.namespace()).contains("trireme-network"));
        }
    }

    private static String state(NetworkNamespace node) throws InterruptedException {
        return node.run(
                "sh",
                "-ec",
                """
                for family in -4 -6; do
                  ip $family route show table main | grep -v 'proto kernel' | sort
                  ip $family route show table all proto 116 | sort
                  ip $family rule show
                done
                ip neighbor show nud permanent | sort
                ip -brief link show master trireme0 | awk '{ print $1 }'
                ip -oneline address show dev trireme0 scope global | awk '{ print $4 }'
                cat /proc/sys/net/ipv4/ip_forward /proc/sys/net/bridge/bridge-nf-call-iptables
                bridge fdb show dev trireme-vxlan | sort
                nft list ruleset\
                """);
    }
}
