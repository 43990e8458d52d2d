package io.trireme.node.announce;

import static io.trireme.node.network.TestCluster.eventually;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.node.linux.Links;
import io.trireme.node.network.TestHost;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;

/** Two servers and a client on a real bridge. Each server is a candidate for two addresses. */
@Tag("root")
final class VirtualIpIT {
    private static final List<String> ADDRESSES = List.of("192.168.7.100", "fd00:7::100");
    private static final ElectionKey KEY = ElectionKey.derive(new byte[] {1}, "test");

    private final List<VirtualIp> opened = new ArrayList<>();
    private TestLan lan;
    private TestHost client;

    private record Server(
            TestHost host, AtomicBoolean ready, AtomicBoolean yields, List<VirtualIp> elections) {}

    @BeforeEach
    void connect() throws Exception {
        lan = new TestLan();
        client = lan.add("client");
    }

    @AfterEach
    void disconnect() throws IOException {
        opened.forEach(VirtualIp::close);
        lan.close();
    }

    @Test
    void addressFollowsReadinessAndLeavesAKilledServersKernel() throws Exception {
        Server first = start("first");
        Server second = start("second");
        first.ready().set(true);
        awaitServedBy(first);

        second.ready().set(true);
        first.ready().set(false);
        awaitServedBy(second);
        assertFalse(hasAnAddress(first));

        first.ready().set(true);
        second.elections().forEach(VirtualIp::abandon);
        awaitServedBy(first);
        eventually().until(() -> !hasAnAddress(second));

        lan.unplug(first.host());
        eventually().until(() -> first.elections().stream().noneMatch(VirtualIp::isHeld));
    }

    @Test
    void addressLeavesAServerThatYields() throws Exception {
        Server first = start("first");
        Server second = start("second");
        first.ready().set(true);
        awaitServedBy(first);

        second.ready().set(true);
        first.yields().set(true);

        awaitServedBy(second);
        assertFalse(hasAnAddress(first));
    }

    @Test
    void deviceThatIsNotEthernetIsRejected() {
        var config = new Announcer.Config(TestLan.sockets(client), "lo", KEY, new Random());
        var address = InetAddress.ofLiteral(ADDRESSES.getFirst());

        var failure =
                assertThrows(
                        IOException.class,
                        () -> VirtualIp.open(config, address, () -> true, () -> false));

        assertTrue(failure.getMessage().contains("not an Ethernet device"), failure::getMessage);
    }

    private Server start(String name) throws Exception {
        var server =
                new Server(
                        lan.add(name), new AtomicBoolean(), new AtomicBoolean(), new ArrayList<>());
        var config =
                new Announcer.Config(TestLan.sockets(server.host()), "eth0", KEY, new Random());
        for (String address : ADDRESSES) {
            server.elections()
                    .add(
                            VirtualIp.open(
                                    config,
                                    InetAddress.ofLiteral(address),
                                    server.ready()::get,
                                    server.yields()::get));
        }
        opened.addAll(server.elections());
        return server;
    }

    private void awaitServedBy(Server server) {
        for (String address : ADDRESSES) {
            eventually()
                    .untilAsserted(() ->
                            assertEquals(
                                    server.host().name(),
                                    client.tcp(address, TestHost.PORT, TestHost.SHORT).server()));
        }
    }

    private static boolean hasAnAddress(Server server) throws InterruptedException {
        Links links = Links.read(server.host().namespace().commands());
        return ADDRESSES.stream().map(InetAddress::ofLiteral).anyMatch(links::isLocal);
    }
}
