package io.trireme.node.proxy;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.trireme.client.ObjectKey;
import io.trireme.node.LeakedConnections;
import io.trireme.node.http.HttpPort;
import io.trireme.node.proxy.ServicePlan.HealthCheck;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

final class HealthCheckServersIT {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
    private static final ObjectKey WEB = new ObjectKey("default", "web");

    private final EventLoopGroup eventLoops =
            new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final AtomicBoolean healthy = new AtomicBoolean(true);
    private final HealthCheckServers servers =
            new HealthCheckServers(eventLoops, LOOPBACK, healthy::get);

    @AfterEach
    void stop() {
        servers.close();
        eventLoops.shutdownGracefully(0, 0, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    @Test
    void portOpensOnceItIsFreeAndReportsLocalEndpoints() throws Exception {
        int port;
        try (var occupant = new ServerSocket(0, 1, LOOPBACK)) {
            port = occupant.getLocalPort();
            update(port, 2);
        }
        servers.listen();

        String response = get(port);
        assertTrue(response.startsWith("HTTP/1.1 200 "), response);
        assertTrue(response.contains("X-Load-Balancing-Endpoint-Weight: 2\r\n"), response);
        assertTrue(
                response.endsWith(
                        """
                        {"service":{"namespace":"default","name":"web"},"localEndpoints":2,"serviceProxyHealthy":true}\
                        """),
                response);

        healthy.set(false);
        assertTrue(get(port).startsWith("HTTP/1.1 503 "));
        healthy.set(true);
        update(port, 0);
        assertTrue(get(port).startsWith("HTTP/1.1 503 "));

        servers.update(Map.of(WEB, ServicePlan.NONE), false);
        await().untilAsserted(() -> assertThrows(ConnectException.class, () -> get(port)));
    }

    @Test
    void podWithTenTimesTheConnectionsDoesNotFailTheHealthCheck() throws Exception {
        int port;
        try (var free = new ServerSocket(0, 1, LOOPBACK)) {
            port = free.getLocalPort();
        }
        update(port, 1);
        try (var leak = new LeakedConnections(new InetSocketAddress(LOOPBACK, port))) {
            leak.openTenTimes(HttpPort.CONNECTIONS_MAX);

            assertTrue(get(port).startsWith("HTTP/1.1 200 "));
        }
    }

    private void update(int port, int endpoints) throws InterruptedException {
        var check = Optional.of(new HealthCheck(port, endpoints));
        servers.update(Map.of(WEB, new ServicePlan(List.of(), check, List.of())), false);
    }

    private static String get(int port) throws IOException {
        return get(port, "/healthz");
    }

    static String get(int port, String path) throws IOException {
        try (var socket = new Socket(LOOPBACK, port)) {
            socket.setSoTimeout(30_000);
            socket.getOutputStream()
                    .write(("GET " + path + " HTTP/1.1\r\nHost: node\r\n\r\n").getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }
}
