package io.trireme.node.network;

import static io.trireme.node.network.TestCluster.eventually;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.PodBuilder;
import io.trireme.node.linux.CommandException;
import io.trireme.node.linux.Commands;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Pods that use addresses which are not theirs. Each test first shows that the packets arrive
 * without the rules. The pods run before the guard starts, as in an upgrade.
 */
@Tag("root")
final class SourceGuardIT {
    private static final String OTHER = "10.244.1.99";
    private static final String OTHER6 = "fd44:1::99";

    @TempDir Path directory;
    private TestCluster cluster;
    private TestHost node;
    private TestHost a;
    private TestHost b;

    @BeforeEach
    void startPods() throws Exception {
        cluster = new TestCluster(directory);
        node = cluster.node(1);
        a = cluster.pod("a", node);
        b = cluster.pod("b", node);
    }

    @AfterEach
    void stopCluster() throws Exception {
        cluster.close();
    }

    @Test
    void runningPodKeepsItsConnectionsAndLosesForeignAddresses() throws Exception {
        TestHost remote = cluster.pod("remote", cluster.node(3));
        addForeignAddresses(a);
        eventually().until(() -> arrives(a, OTHER, b, b.ipv4()));
        eventually().until(() -> arrives(a, OTHER6, remote, remote.ipv6()));

        try (Socket open = a.connect(b.ipv4(), TestHost.PORT, TestHost.LONG);
                var _ = open(node.namespace().commands())) {
            eventually().until(() -> Files.exists(marker()));

            assertEquals("b", TestHost.exchange(open, "").server());
            assertFalse(arrives(a, OTHER, b, b.ipv4()));
            assertFalse(arrives(a, OTHER6, remote, remote.ipv6()));
            for (TestHost to : List.of(a, remote, node)) {
                b.namespace().ip("neighbor flush all");
                assertEquals(to.name(), b.tcp(to.ipv4(), TestHost.PORT).server());
                assertEquals(to.name(), b.tcp(to.ipv6(), TestHost.PORT).server());
            }
        }
    }

    @Test
    void podCannotAttractTheTrafficOfAnotherAddress() throws Exception {
        addForeignAddresses(a);
        // As a proxy, the pod advertises the address from a source address of its own.
        a.sysctl("ipv6/conf/all/forwarding", 1);
        a.sysctl("ipv6/conf/all/proxy_ndp", 1);
        a.sysctl("ipv6/neigh/eth0/proxy_delay", 0);
        a.namespace().ip("neighbor add proxy fd44:1::98 dev eth0");
        for (String address : List.of(OTHER, OTHER6, "fd44:1::98")) {
            eventually().until(() -> resolves(address));
        }

        bind();

        for (String address : List.of(OTHER, OTHER6, "fd44:1::98")) {
            assertFalse(resolves(address), address);
        }
    }

    @Test
    void podCannotUseAnotherMacAddress() throws Exception {
        a.namespace().ip("link set eth0 address 02:00:00:00:00:99");
        eventually().until(() -> arrives(a, a.ipv4(), b, b.ipv4()));

        bind();

        assertFalse(arrives(a, a.ipv4(), b, b.ipv4()));
    }

    @Test
    void newPodIsBoundBeforeItStartsAndAgainAfterAFlush() throws Exception {
        try (var kernel = node.monitor();
                var guard = open(node.namespace().commands())) {
            eventually().until(() -> Files.exists(marker()));
            TestHost fresh = cluster.pod("fresh", node);
            addForeignAddresses(fresh);
            eventually().until(() -> arrives(fresh, fresh.ipv4(), b, b.ipv4()));

            report(guard, fresh);
            assertTrue(guard.mayStart("fresh", false));
            assertFalse(arrives(fresh, OTHER, b, b.ipv4()));

            node.namespace().run("nft", "flush", "table", SourceGuard.TABLE);
            eventually().until(() -> arrives(fresh, OTHER, b, b.ipv4()));
            guard.watch(kernel);
            eventually().until(() -> !arrives(fresh, OTHER, b, b.ipv4()));
        }
    }

    @Test
    void podDoesNotStartIfTheRulesCannotBeWritten() throws Exception {
        var onlyDryRuns = List.of("sh", "-c", "test \"$1\" = --check");
        try (var guard = open(new Commands(onlyDryRuns))) {
            report(guard, a);

            assertThrows(CommandException.class, () -> guard.mayStart("a", false));
            assertTrue(guard.mayStart("host-network", false));
        }
    }

    @Test
    void agentDoesNotStartOnAKernelThatRejectsTheRules() throws Exception {
        assertEquals(Optional.empty(), SourceGuard.findKernelProblem(node.namespace().commands()));
        assertFalse(node.namespace().run("nft", "list", "tables").contains(SourceGuard.TABLE));

        var thrown = assertThrows(IOException.class, () -> open(new Commands(List.of("false"))));

        assertTrue(thrown.getMessage().contains("--disable=network-policy"), thrown.getMessage());
    }

    @Test
    void disablingDeletesTheRules() throws Exception {
        addForeignAddresses(a);
        bind();

        SourceGuard.disable(marker(), node.namespace().commands());

        eventually().until(() -> arrives(a, OTHER, b, b.ipv4()));
    }

    @Test
    void hostPortDoesNotOpenTheNodesLoopbackAddressesToPods() throws Exception {
        cluster.pod("mapped", node, 18080);
        a.sysctl("ipv4/conf/eth0/route_localnet", 1);
        a.namespace().ip("route add 127.0.0.9/32 via 10.244.1.1 table local");

        assertEquals("mapped", node.tcp("127.0.0.1", 18080).server());
        assertThrows(
                SocketTimeoutException.class,
                () -> a.tcp("127.0.0.9", TestHost.PORT, TestHost.SHORT));

        node.namespace().run("nft", "flush chain inet trireme-network loopback");
        assertEquals(node.name(), a.tcp("127.0.0.9", TestHost.PORT).server());
    }

    @Test
    void nodeIgnoresTheRouterAdvertisementsOfPods() throws Exception {
        assertEquals(
                "0",
                node.namespace().run("cat", "/proc/sys/net/ipv6/conf/trireme0/accept_ra").strip());
    }

    @Test
    void nodesUnwrapOnlyTheVxlanPacketsOfNodes() throws Exception {
        TestHost neighbor = cluster.pod("neighbor", cluster.node(2));
        String inner = "10.244.3.99";
        List<TestHost> senders = List.of(a, neighbor, cluster.outside());
        for (TestHost from : senders) {
            from.namespace()
                    .ip(
                            """
                            link add own up type vxlan id 116 dstport 8472 remote %s
                            address add %s/32 dev own
                            neighbor add %s lladdr %s dev own
                            route add %3$s dev own\
                            """
                                    .formatted(
                                            node.ipv4(), inner, b.ipv4(), TunnelPeer.mac("node1")));
            assertFalse(arrives(from, inner, b, b.ipv4()), from.name());
        }

        for (int number : List.of(1, 2)) {
            cluster.node(number)
                    .namespace()
                    .run(
                            "nft",
                            "flush chain inet trireme-network tunnel; flush chain inet trireme-network tunnel-input");
        }

        for (TestHost from : senders) {
            eventually().until(() -> arrives(from, inner, b, b.ipv4()));
        }
    }

    private Path marker() {
        return directory.resolve("marker");
    }

    private SourceGuard open(Commands commands) throws IOException, InterruptedException {
        var config = new PodNetworkConfig(directory, directory, cluster.cniCache(node));
        return SourceGuard.open(NetworkGate.OPEN, config, marker(), commands);
    }

    private static void report(SourceGuard guard, TestHost pod) {
        var object = new PodBuilder().withNewMetadata().withUid(pod.name()).endMetadata().build();
        guard.update(object, List.of(pod.ipv4()), () -> {});
    }

    private void bind() throws IOException, InterruptedException {
        try (var _ = open(node.namespace().commands())) {
            eventually().until(() -> Files.exists(marker()));
        }
    }

    private static void addForeignAddresses(TestHost pod) throws InterruptedException {
        pod.namespace()
                .ip(
                        """
                        address add %s/32 dev eth0
                        address add %s/128 dev eth0 nodad preferred_lft 0\
                        """
                                .formatted(OTHER, OTHER6));
    }

    /** Whether pod b learns a MAC address for an IP address. */
    private boolean resolves(String address) throws Exception {
        b.namespace().ip("neighbor flush all");
        boolean _ = arrives(b, address.contains(":") ? b.ipv6() : b.ipv4(), a, address);
        return b.namespace().run("ip", "neighbor", "show", address).contains("lladdr");
    }

    private static boolean arrives(TestHost from, String source, TestHost to, String destination)
            throws Exception {
        var bound = new InetSocketAddress(InetAddress.ofLiteral(source), 0);
        try (DatagramSocket sender = from.namespace().call(() -> new DatagramSocket(bound));
                DatagramSocket receiver = to.namespace().call(DatagramSocket::new)) {
            var packet =
                    new DatagramPacket(
                            new byte[1],
                            1,
                            InetAddress.ofLiteral(destination),
                            receiver.getLocalPort());
            sender.send(packet);
            receiver.setSoTimeout((int) TestHost.SHORT.toMillis());
            receiver.receive(packet);
            return true;
        } catch (SocketTimeoutException _) {
            return false;
        }
    }
}
