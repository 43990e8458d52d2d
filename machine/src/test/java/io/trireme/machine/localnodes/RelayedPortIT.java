package io.trireme.machine.localnodes;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.trireme.common.ports.FreePorts;
import io.trireme.config.HostPort;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.net.ConnectException;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.random.RandomGenerator;

final class RelayedPortIT {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @Test
    void portRefusesConnectionsDuringEachOutageOfItsTarget() throws IOException {
        var ports = new FreePorts(RandomGenerator.getDefault());
        var outside = new HostPort("127.0.0.1", ports.next());
        var inside = new HostPort("127.0.0.1", ports.next());

        try (var _ = RelayedPort.open(outside, inside, SocketChannel::open, new Semaphore(100))) {
            for (int outage = 0; outage < 2; outage++) {
                await().atMost(LIMIT)
                        .untilAsserted(() ->
                                assertThrows(
                                        ConnectException.class, () -> connect(outside).close()));
                assertForwards(outside, inside);
            }
        }
    }

    private static void assertForwards(HostPort outside, HostPort inside) throws IOException {
        try (var target = new ServerSocket()) {
            target.bind(inside.socketAddress());
            target.setSoTimeout(Math.toIntExact(LIMIT.toMillis()));
            try (var client =
                    await().atMost(LIMIT)
                            .ignoreException(ConnectException.class)
                            .until(() -> connect(outside), Socket::isConnected)) {
                client.getOutputStream().write(7);
                assertEquals(7, firstByte(target));
            }
        }
    }

    /** Skips the probes, which send nothing. */
    private static int firstByte(ServerSocket target) throws IOException {
        int first = -1;
        while (first < 0) {
            try (var connection = target.accept()) {
                first = connection.getInputStream().read();
            }
        }
        return first;
    }

    private static Socket connect(HostPort address) throws IOException {
        return new Socket(address.host(), address.port());
    }
}
