package io.trireme.node.liveness;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;

/** Probes of the real kernel, on loopback. */
@Tag("linux")
@Timeout(60)
final class ProberTest {
    private static final Peer PEER = new Peer("peer", InetAddress.getLoopbackAddress());

    private final List<Peer> responses = new ArrayList<>();

    @Test
    void closedPortIsAResponse() throws IOException {
        int port;
        try (var free = new ServerSocket(0, 1, PEER.address())) {
            port = free.getLocalPort();
        }

        probe(port, 1);

        assertEquals(List.of(PEER), responses);
    }

    /** Complete handshakes would fill the queue, and the kernel would drop the later ones. */
    @Test
    void listenerThatNeverAcceptsRespondsToMoreProbesThanItsQueueHolds() throws IOException {
        try (var stopped = new ServerSocket(0, 20, PEER.address())) {
            probe(stopped.getLocalPort(), 200);
        }

        assertEquals(200, responses.size());
    }

    /** A listener whose queue is full drops handshakes, as a firewall does. */
    @Test
    void peerThatDropsProbesRespondsAtTheSecondPort() throws IOException {
        try (var full = new ServerSocket(0, 1, PEER.address());
                var _ = new Socket(PEER.address(), full.getLocalPort());
                var _ = new Socket(PEER.address(), full.getLocalPort());
                var open = new ServerSocket(0, 20, PEER.address());
                var prober =
                        new Prober(
                                PEER.address(),
                                full.getLocalPort(),
                                open.getLocalPort(),
                                (peer, _) -> responses.add(peer))) {
            prober.probe(PEER);
            prober.poll(100);
            assertEquals(List.of(), responses);

            probeUntil(prober, () -> !responses.isEmpty());
            assertEquals(Set.of("peer"), prober.filtered());

            full.accept().close();
            full.accept().close();
            probeUntil(prober, () -> prober.filtered().isEmpty());
        }
    }

    private static void probeUntil(Prober prober, BooleanSupplier done) throws IOException {
        while (!done.getAsBoolean()) {
            prober.probe(PEER);
            prober.poll(200);
        }
    }

    private void probe(int port, int times) throws IOException {
        try (var prober =
                new Prober(PEER.address(), port, port, (peer, _) -> responses.add(peer))) {
            for (int i = 0; i < times; i++) {
                prober.probe(PEER);
                if (responses.size() <= i) {
                    prober.poll(30_000);
                }
                // The next poll closes the socket.
                prober.poll(0);
                assertEquals(i + 1, responses.size());
            }
        }
    }
}
