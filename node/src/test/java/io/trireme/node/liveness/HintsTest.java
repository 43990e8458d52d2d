package io.trireme.node.liveness;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.common.loop.BackgroundLoop;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

final class HintsTest {
    @Test
    void otherDatagramsAreNoHints() {
        for (ByteBuffer datagram :
                List.of(
                        ByteBuffer.allocate(0),
                        ByteBuffer.allocate(40),
                        Hints.encode(""),
                        Hints.encode("a").limit(5),
                        Hints.encode("a".repeat(254)))) {
            assertEquals(Optional.empty(), Hints.decode(datagram));
        }
    }

    @Test
    void hintIsMarkedAsAResponseSoThatDnsServersDropIt() {
        assertTrue(Hints.encode("a").getShort(2) < 0);
    }

    @Test
    void listenerReceivesTheLongestName() throws Exception {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        HintSocket socket;
        try (var free = new DatagramSocket(0, loopback)) {
            socket = new HintSocket(loopback, free.getLocalPort());
        }
        String name = "a".repeat(253);
        var received = new CopyOnWriteArrayList<String>();
        var listener =
                BackgroundLoop.restarting(
                                "listener",
                                () -> {
                                    try {
                                        socket.listen((_, bytes) ->
                                                Hints.decode(bytes).ifPresent(received::add));
                                    } catch (IOException e) {
                                        throw new UncheckedIOException(e);
                                    }
                                })
                        .start();
        try {
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> {
                        var _ = socket.send(List.of(name), List.of(new Peer("b", loopback)));
                        return received.contains(name);
                    });
        } finally {
            listener.stop();
            assertTrue(listener.join(Duration.ofMinutes(1)));
        }
    }
}
