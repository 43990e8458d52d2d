package io.trireme.apiserver.aggregation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.codahale.metrics.MetricRegistry;

import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.User;
import io.trireme.apiserver.upstream.Destination;
import io.trireme.apiserver.upstream.Forwarding;
import io.trireme.apiserver.upstream.Upstream;
import io.trireme.apiserver.upstream.UpstreamConfig;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

class IdentityHeadersTest {
    @ParameterizedTest
    @ValueSource(strings = {"system:masters ", " admin", "admin\t", "a\r\nX-Remote-Group: b"})
    void nameThatAHeaderWouldChangeIsRejected(String name) {
        for (var user : List.of(User.of(name), User.of("joe", name))) {
            var failure = assertThrows(ApiStatusException.class, () -> IdentityHeaders.of(user));
            assertEquals(403, failure.status().code());
        }
    }

    @Test
    void identityReachesTheWireAsUtf8() throws Exception {
        var user =
                new User("jürgen-李", "ü", List.of("à"), new TreeMap<>(Map.of("ä", List.of("ö"))));
        var request = ApiRequest.get("/");
        try (var server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            var received =
                    new FutureTask<>(() -> {
                        try (var socket = server.accept()) {
                            socket.getOutputStream()
                                    .write("HTTP/1.1 204 OK\r\n\r\n".getBytes(UTF_8));
                            return new String(socket.getInputStream().readAllBytes(), UTF_8);
                        }
                    });
            Thread.startVirtualThread(received);
            var forwarding =
                    new Forwarding(
                            Destination.http("127.0.0.1", server.getLocalPort()),
                            "/",
                            IdentityHeaders.of(user),
                            Optional.empty(),
                            false);

            new Upstream(UpstreamConfig.defaults(), new MetricRegistry())
                    .send(request, forwarding)
                    .close();

            String head = received.get(1, TimeUnit.MINUTES);
            assertTrue(
                    head.contains(
                            "X-Remote-User: jürgen-李\r\nX-Remote-Uid: ü\r\nX-Remote-Group: à\r\nX-Remote-Extra-%C3%A4: ö\r\n"),
                    head);
        }
    }
}
