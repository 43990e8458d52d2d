package io.trireme.node.network;

import static io.trireme.node.network.TestCluster.eventually;
import static io.trireme.node.network.TestHost.PORT;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.Node;
import io.trireme.api.names.PodNetworkMode;
import io.trireme.client.ApiClient;
import io.trireme.client.ObjectKey;
import io.trireme.client.PatchType;
import io.trireme.client.ResourceClient;
import io.trireme.node.linux.Commands;
import io.trireme.node.network.TestHost.Reply;
import io.trireme.node.proxy.ServiceProxy;
import io.trireme.node.proxy.TestProxy;
import io.trireme.node.proxy.TestService;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

import java.io.BufferedReader;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Captures the packets between the nodes of a {@link TestCluster} that uses WireGuard. */
@Tag("root")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class WireGuardIT {
    private static final String PLANTED = "planted-text";
    private static final Duration NEVER = Duration.ofHours(1);
    private static final List<Integer> NODES = List.of(1, 2, 3);

    /** The cluster IPs of a Service with a pod on node 3, and of one with node 3 itself. */
    private static final List<String> SERVICES =
            List.of("10.96.1.1", "fd96::1", "10.96.1.2", "fd96::2");

    private static final List<Integer> NODE_PORTS = List.of(30001, 30002);

    private static final List<ServiceProxy> proxies = new ArrayList<>();
    private static Path directory;
    private static TestCluster cluster;
    private static ResourceClient<Node> nodes;
    private static TestHost client;
    private static TestHost neighbor;
    private static TestHost server;

    @BeforeAll
    static void start(@TempDir Path temporary) throws Throwable {
        directory = temporary;
        new Commands().run("wg", "--version");
        cluster = new TestCluster(directory);
        nodes = new ApiClient(cluster.api()).resource(Node.class);
        // A default route takes the packets that have lost their own.
        cluster.node(1)
                .namespace()
                .ip("route add default via 192.168.1.254\nroute add default via fd00:1::254");
        neighbor = cluster.pod("neighbor", cluster.node(2));
        for (int from : List.of(1, 3)) {
            String unencrypted = capture(() -> call(cluster.node(from), neighbor.ipv4(), PORT));
            assertTrue(unencrypted.contains(PLANTED), unencrypted);
        }
        for (int node : NODES) {
            annotate(
                    node,
                    Map.of(
                            PodNetworkMode.ANNOTATION,
                            "wireguard",
                            PodNetworkMode.CLUSTER_CIDR_ANNOTATION,
                            "10.244.0.0/16,fd44::/16"));
        }
        for (int node : NODES) {
            eventually()
                    .until(() ->
                            Files.readString(cluster.cniConfig(cluster.node(node)))
                                    .contains(": 1440"));
            eventually().until(() -> peers(node).size() == 2);
        }
        client = cluster.pod("client", cluster.node(1));
        server = cluster.pod("server", cluster.node(3));
        expose(1, server);
        expose(2, cluster.node(3));
        for (TestHost node : List.of(cluster.node(1), cluster.node(2))) {
            proxies.add(TestProxy.open(cluster.context(node), node));
            eventually()
                    .until(() ->
                            node.namespace().run("nft", "list", "ruleset").contains("fd96::2"));
        }
    }

    @AfterAll
    static void stop() throws Exception {
        proxies.forEach(ServiceProxy::close);
        for (int node : NODES) {
            cluster.network(node).close();
            // This ends wireguard-go, which would keep the namespace.
            cluster.node(node).namespace().run("sh", "-c", "ip link delete trireme-wg || true");
        }
        cluster.close();
    }

    @Test
    @Order(1)
    void podsAndNodesReachEachOtherEncryptedAndWithoutNat() throws Throwable {
        assertNothingInClear(() -> {
            for (TestHost other : List.of(server, neighbor, cluster.node(2), cluster.node(3))) {
                assertEquals(new Reply(other, client.ipv4()), call(client, other.ipv4(), PORT));
                assertEquals(new Reply(other, client.ipv6()), call(client, other.ipv6(), PORT));
                assertEquals(new Reply(client, other.ipv4()), call(other, client.ipv4(), PORT));
                assertEquals(new Reply(client, other.ipv6()), call(other, client.ipv6(), PORT));
            }
        });
        assertEquals(
                new Reply(cluster.outside(), cluster.node(1).ipv4()),
                call(client, cluster.outside().ipv4(), PORT));
    }

    @Test
    @Order(2)
    void servicesAreEncryptedWhateverTheClientAndTheEndpoint() throws Throwable {
        assertNothingInClear(() -> {
            for (String service : SERVICES) {
                call(client, service, 80);
                call(cluster.node(1), service, 80);
            }
            for (TestHost from : List.of(client, cluster.node(1), cluster.outside())) {
                for (int port : NODE_PORTS) {
                    call(from, cluster.node(2).ipv4(), port);
                    call(from, cluster.node(2).ipv6(), port);
                }
            }
        });
    }

    @Test
    @Order(3)
    void machineOutsideReachesPodsOnlyThroughADeviceOfTheGroup() throws Exception {
        cluster.routeToNode(server.ipv4(), cluster.node(1));
        assertThrows(
                IOException.class,
                () -> cluster.outside().tcp(server.ipv4(), PORT, TestHost.SHORT));

        cluster.node(1).namespace().ip("link set eth0 group 116");
        assertEquals("server", call(cluster.outside(), server.ipv4(), PORT).server());
        cluster.node(1).namespace().ip("link set eth0 group 0");
    }

    @Test
    @Order(4)
    void lostDeviceDropsPacketsUntilTheAgentReturns() throws Throwable {
        String key = key(1);
        assertNothingInClear(() -> {
            cluster.network(1).close();
            call(client, server.ipv4(), PORT);
            cluster.node(1).namespace().ip("link delete trireme-wg");
            sendEverywhere();
            // The node must neither fall back without its annotations, nor change its key.
            annotate(1, Map.of(PodNetworkMode.ANNOTATION, "", PodNetworkMode.KEY_ANNOTATION, ""));
            cluster.restartNetwork(1, NEVER);
            eventually().until(() -> key(1), key::equals);
            call(client, server.ipv4(), PORT);
        });
    }

    @Test
    @Order(5)
    void rebootedNodeIsGuardedBeforeItKnowsItsNode() throws Throwable {
        cluster.network(1).close();
        cluster.node(1).namespace().ip("link delete trireme-wg");
        cluster.node(1).namespace().run("nft", "delete table inet trireme-wireguard");
        assertTrue(capture(WireGuardIT::sendEverywhere).contains(PLANTED));

        var config = new PodNetworkConfig(directory, directory.resolve("node1/ipam"));
        try (var _ =
                PodNetwork.open(
                        config,
                        cluster.context(cluster.outside()),
                        cluster.commands(cluster.node(1)),
                        NEVER)) {
            // A late reply to the packets above may still pass.
            assertFalse(capture(WireGuardIT::sendEverywhere).contains(PLANTED));
        } finally {
            cluster.restartNetwork(1, NEVER);
        }
        call(client, server.ipv4(), PORT);
    }

    @Test
    @Order(6)
    void damagedKeyIsReplacedAndPeersFollow() throws Exception {
        String old = key(3);
        Path file = Files.writeString(directory.resolve("node3/wireguard/private.key"), "damaged");
        cluster.restartNetwork(3, NEVER);

        eventually().until(() -> !peers(1).contains(old));
        call(client, server.ipv4(), PORT);
        assertEquals(
                "rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
        assertFalse(nodes.require("", "node3").toString().contains(Files.readString(file).strip()));
    }

    @Test
    @Order(7)
    void flushedNodeSendsNothingInClearBeforeItsRepair() throws Throwable {
        var namespace = cluster.node(1).namespace();
        eventually().until(() -> namespace.run("nft", "list", "tables").contains("-copy"));

        // The service proxy may repair its table first.
        proxies.getFirst().close();
        namespace.run("nft", "flush ruleset");
        proxies.set(0, TestProxy.open(cluster.context(cluster.node(1)), cluster.node(1)));
        eventually().until(proxies.getFirst()::isForwarding);

        assertNothingInClear(() -> {
            for (String service : SERVICES) {
                call(cluster.node(1), service, 80);
            }
            call(cluster.node(1), cluster.node(2).ipv4(), NODE_PORTS.getLast());
        });
    }

    @Test
    @Order(8)
    void deletedNodeLosesAccess() throws Throwable {
        nodes.delete(nodes.require("", "node2"));
        eventually().until(() -> peers(1), List.of(key(3))::equals);

        assertNothingInClear(() -> {
            send(client, neighbor.ipv4(), PORT);
            assertThrows(
                    IOException.class, () -> neighbor.tcp(client.ipv4(), PORT, TestHost.SHORT));
        });
    }

    private static void expose(int number, TestHost endpoint) {
        String name = endpoint.name();
        var service =
                TestService.loadBalancer(
                        name, "10.96.1." + number, 30000 + number, "203.0.113." + number);
        service.getSpec().setClusterIPs(List.of("10.96.1." + number, "fd96::" + number));
        cluster.api().add(service);
        cluster.api()
                .add(TestService.slice(name, "IPv4", TestService.ready(endpoint.ipv4(), "node3")));
        cluster.api()
                .add(TestService.slice(name, "IPv6", TestService.ready(endpoint.ipv6(), "node3")));
    }

    private static void annotate(int node, Map<String, String> annotations)
            throws InterruptedException {
        var _ =
                nodes.patch(
                        ObjectKey.clusterScoped("node" + node),
                        PatchType.MERGE,
                        Map.of("metadata", Map.of("annotations", annotations)));
    }

    private static String key(int node) throws InterruptedException {
        return nodes.require("", "node" + node)
                .getMetadata()
                .getAnnotations()
                .get(PodNetworkMode.KEY_ANNOTATION);
    }

    private static List<String> peers(int node) throws InterruptedException {
        return cluster.commands(cluster.node(node))
                .run("wg", "show", NetworkPlan.WIREGUARD, "peers")
                .lines()
                .toList();
    }

    /** Sends several packets of the full size. */
    private static Reply call(TestHost from, String address, int port) throws Exception {
        try (Socket socket = from.connect(address, port, Duration.ofMinutes(1))) {
            return TestHost.exchange(socket, PLANTED.repeat(500));
        } catch (IOException e) {
            throw new AssertionError(
                    "%s cannot call %s port %d".formatted(from.name(), address, port), e);
        }
    }

    private static void sendEverywhere() throws Exception {
        for (TestHost from : List.of(client, cluster.node(1))) {
            for (String address : List.of(server.ipv4(), server.ipv6(), "10.244.99.9")) {
                send(from, address, PORT);
            }
            for (String service : SERVICES) {
                send(from, service, 80);
            }
            send(from, cluster.node(2).ipv4(), NODE_PORTS.getFirst());
        }
        send(client, cluster.node(3).ipv4(), PORT);
        send(client, cluster.node(3).ipv6(), PORT);
        for (int port : NODE_PORTS) {
            send(cluster.outside(), cluster.node(1).ipv4(), port);
        }
    }

    /** A datagram shows its text without a handshake. */
    private static void send(TestHost from, String address, int port) throws Exception {
        try (var socket = from.udpFlow(address, port)) {
            socket.send(new DatagramPacket(PLANTED.getBytes(UTF_8), PLANTED.length()));
        } catch (IOException e) {
            // The kernel tells a sender on the node that it has dropped the packet.
            assertEquals("Operation not permitted", e.getMessage());
        }
    }

    private static void assertNothingInClear(Executable traffic) throws Throwable {
        assertEquals("", capture(traffic));
    }

    /** The nodes' TCP and UDP packets other than WireGuard's. One to port 9 marks the end. */
    private static String capture(Executable traffic) throws Throwable {
        String filter =
                "(tcp or udp) and not port %d and not host %s and not host %s"
                        .formatted(
                                WireGuardPlan.PORT,
                                cluster.outside().ipv4(),
                                cluster.outside().ipv6());
        Process tcpdump =
                cluster.router()
                        .namespace()
                        .start(
                                List.of(
                                        "tcpdump",
                                        "-nlA",
                                        "-iany",
                                        "-s200",
                                        "--immediate-mode",
                                        filter));
        try (var output = tcpdump.inputReader(UTF_8)) {
            readUntil(output, "listening on");
            traffic.execute();
            send(cluster.node(1), cluster.node(3).ipv4(), 9);
            return readUntil(output, cluster.node(3).ipv4() + ".9:");
        } finally {
            tcpdump.destroyForcibly();
        }
    }

    private static String readUntil(BufferedReader output, String end) throws IOException {
        var text = new StringBuilder();
        for (String line = output.readLine(); line != null; line = output.readLine()) {
            if (line.contains(end)) {
                return text.toString();
            }
            text.append(line).append('\n');
        }
        throw new AssertionError("tcpdump has ended; is it installed? " + text);
    }
}
