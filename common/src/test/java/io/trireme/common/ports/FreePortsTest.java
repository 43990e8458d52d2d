package io.trireme.common.ports;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

import java.io.IOException;
import java.net.BindException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Random;
import java.util.random.RandomGenerator;

@EnabledOnOs(OS.LINUX)
final class FreePortsTest {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    private final FreePorts ports = new FreePorts(RandomGenerator.getDefault());

    @Test
    void aServerMayListenEndAndListenAgain() throws IOException {
        int port = ports.next();
        for (int start = 0; start < 2; start++) {
            try (var server = new ServerSocket(port, 1, LOOPBACK);
                    var client = new Socket(LOOPBACK, port);
                    var accepted = server.accept()) {
                assertEquals(client.getLocalPort(), accepted.getPort());
            }
            assertThrows(ConnectException.class, () -> new Socket(LOOPBACK, port).close());
        }
    }

    /** As an outgoing connection would, which sets no SO_REUSEADDR. */
    @Test
    void nobodyElseBindsThePortWhileItsServerIsDown() throws IOException {
        int port = ports.next();
        try (var other = new Socket()) {
            other.setReuseAddress(false);
            assertThrows(
                    BindException.class, () -> other.bind(new InetSocketAddress(LOOPBACK, port)));
        }
    }

    @Test
    void whoLooksAtTheSamePortsFindsOthers() throws IOException {
        int first = new FreePorts(new Random(7)).next();
        int second = new FreePorts(new Random(7)).next();
        assertNotEquals(first, second);
    }

    @Test
    void theWantedPortIsGivenOnceAndNotIfSomebodyListens() throws IOException {
        int wanted = new FreePorts(RandomGenerator.getDefault()).next();
        try (var _ = new ServerSocket(wanted, 1, LOOPBACK)) {
            assertNotEquals(wanted, ports.preferring(wanted));
        }
        assertEquals(wanted, ports.preferring(wanted));
        assertNotEquals(wanted, ports.preferring(wanted));
    }
}
