package io.trireme.operations.status;

import static org.junit.jupiter.api.Assertions.assertEquals;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;

import io.trireme.config.HostPort;
import io.trireme.config.admin.ServerDiscovery.Server;
import io.trireme.operations.status.ServerStatus.State;
import io.trireme.serving.http.TestPki;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

final class StatusReaderTest {
    private static final TestPki PKI = new TestPki("CN=status");

    @Test
    void anElectionThatEndsWhileAnotherServerGivesNoStatusIsShown() throws Exception {
        var requests = new AtomicInteger();
        var failures = new AtomicInteger();
        var elected =
                serve(() -> document(requests.getAndIncrement() == 0 ? "candidate" : "leader"));
        var failing = serve(() -> "failure " + failures.incrementAndGet());
        var servers = List.of(server("a", elected), server("b", failing));

        try (var reader = StatusReader.of(() -> servers, Duration.ofMinutes(1))) {
            var status = reader.readWithVerdict();

            assertEquals(Optional.of("a"), status.raftLeader().map(ServerStatus::name));
            assertEquals(
                    List.of(State.UP, State.UNKNOWN),
                    status.servers().stream().map(ServerStatus::state).toList());
            assertEquals(1, failures.get(), "a second request could cost a second timeout");
        } finally {
            elected.stop(0);
            failing.stop(0);
        }
    }

    private static String document(String role) {
        return """
        {"name":"a","pid":1,"ready":true,"leases":{},
         "raft":{"role":"%s","term":2,"appliedIndex":1,"lag":0,"revision":1}}\
        """
                .formatted(role);
    }

    private static HttpsServer serve(Supplier<String> body) throws IOException {
        var server =
                HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(PKI.serverTls()));
        server.createContext(
                StatusRoutes.STATUS,
                exchange -> {
                    try (exchange) {
                        exchange.sendResponseHeaders(200, 0);
                        exchange.getResponseBody().write(body.get().getBytes(UTF_8));
                    }
                });
        server.start();
        return server;
    }

    private static Server server(String name, HttpsServer at) {
        return Server.at(
                name, new HostPort("127.0.0.1", at.getAddress().getPort()), PKI.clientTls());
    }
}
