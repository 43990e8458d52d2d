package io.trireme.node.network;

import static io.trireme.node.network.TestCluster.eventually;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.node.linux.Commands;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A pod, its node and a mock of the metadata service, in three namespaces that have no link to any
 * other. The pod is routed, as by another CNI plugin.
 */
@Tag("root")
final class MetadataGuardIT {
    private static final String METADATA = "169.254.169.254";
    private static final String METADATA6 = "fd00:ec2::254";
    private static final String SERVICE = "10.96.0.80";
    private static final List<String> DENIED =
            List.of(METADATA, METADATA6, "100.100.100.200", "168.63.129.16", SERVICE);

    private TestHost pod;
    private TestHost node;
    private TestHost mock;
    private Path marker;

    @BeforeEach
    void connect(@TempDir Path directory) throws Exception {
        marker = directory.resolve("marker");
        pod = new TestHost("pod");
        node = new TestHost("node");
        mock = new TestHost("mock");
        node.sysctl("ipv4/ip_forward", 1);
        node.sysctl("ipv6/conf/all/forwarding", 1);
        link(pod, 1);
        link(mock, 2);
        node.namespace().ip("route add default via 192.0.2.2\nroute add default via fd00:2::2");
        for (String address : List.of(METADATA, METADATA6, "100.100.100.200", "168.63.129.16")) {
            mock.namespace().ip("address add " + address + " dev lo");
        }
        node.namespace()
                .run(
                        "nft",
                        """
                        table ip service {
                            chain a { type nat hook prerouting priority -100; ip daddr %1$s dnat to %2$s; }
                            chain b { type nat hook output priority -100; ip daddr %1$s dnat to %2$s; }
                        }\
                        """
                                .formatted(SERVICE, METADATA));
        // A refusal proves something only if the connection succeeds without the guard.
        for (String address : DENIED) {
            eventually().until(() -> reaches(pod, address));
        }
    }

    @AfterEach
    void close() throws IOException {
        for (TestHost host : List.of(pod, node, mock)) {
            host.close();
        }
    }

    @Test
    void podIsRefusedDirectlyAndThroughAService() throws Exception {
        open().close();

        for (String address : DENIED) {
            assertThrows(ConnectException.class, () -> pod.tcp(address, TestHost.PORT), address);
        }
        assertTrue(reaches(pod, "192.0.2.2"));
        assertTrue(reaches(pod, "fd00:2::2"));
    }

    @Test
    void nodeIsRefusedOnlyThroughAService() throws Exception {
        assertTrue(reaches(node, SERVICE));

        open().close();

        assertTrue(reaches(node, METADATA));
        assertTrue(reaches(node, METADATA6));
        assertThrows(IOException.class, () -> node.tcp(SERVICE, TestHost.PORT, TestHost.SHORT));
    }

    @Test
    void dnsAndTheCloudsProbesPass() throws Exception {
        mock.serveUdp(new InetSocketAddress(InetAddress.ofLiteral(METADATA), 53));
        mock.namespace().ip("route add 192.0.1.2 via 192.0.2.1 src 168.63.129.16");

        open().close();

        assertEquals("mock", TestHost.exchange(pod.udpFlow(METADATA, 53), TestHost.LONG).server());
        assertEquals(
                new TestHost.Reply(pod, "168.63.129.16"), mock.tcp("192.0.1.2", TestHost.PORT));
    }

    @Test
    void flushIsRepaired() throws Exception {
        try (var kernel = node.monitor();
                var guard = open()) {
            guard.watch(kernel);

            node.namespace().run("nft", "flush", "ruleset");

            eventually().until(() -> !reaches(pod, METADATA));
        }
    }

    @Test
    void allowingAccessDeletesTheRules() throws Exception {
        try (var _ = open()) {
            eventually().until(() -> Files.exists(marker));
        }

        MetadataGuard.disable(marker, node.namespace().commands());

        assertTrue(reaches(pod, METADATA));
    }

    @Test
    void openFailsIfTheRulesCannotBeWritten() {
        var failure =
                assertThrows(
                        IOException.class,
                        () -> MetadataGuard.open(marker, new Commands(List.of("false"))));

        assertTrue(failure.getMessage().startsWith("cannot deny pods the metadata service"));
    }

    private MetadataGuard open() throws Exception {
        return MetadataGuard.open(marker, node.namespace().commands());
    }

    private void link(TestHost host, int subnet) throws InterruptedException {
        node.namespace().connect(host.name(), host.namespace(), "eth0");
        String addresses =
                "address add 192.0.%1$d.%2$d/24 dev %3$s\naddress add fd00:%1$d::%2$d/64 dev %3$s";
        node.namespace().ip(addresses.formatted(subnet, 1, host.name()));
        host.namespace().ip(addresses.formatted(subnet, 2, "eth0"));
        host.namespace()
                .ip(
                        "route add default via 192.0.%1$d.1\nroute add default via fd00:%1$d::1"
                                .formatted(subnet));
    }

    private static boolean reaches(TestHost from, String address) throws Exception {
        try {
            return from.tcp(address, TestHost.PORT).server().equals("mock");
        } catch (ConnectException _) {
            return false;
        }
    }
}
