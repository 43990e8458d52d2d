package io.trireme.node.liveness;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;

import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSliceBuilder;
import io.trireme.api.io.SslContexts;
import io.trireme.node.kubelet.reference.FakeNode;
import io.trireme.serving.client.ClientTls;
import io.trireme.serving.http.TestPki;

import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

/** The probes of two HTTPS servers that share a port on two loopback addresses. */
final class ApiServerLivenessIT {
    private static final InetAddress FIRST = InetAddress.ofLiteral("127.0.0.1");
    private static final InetAddress SECOND = InetAddress.ofLiteral("127.0.0.2");
    private static final List<Set<InetAddress>> NONE = List.of(Set.of(), Set.of());
    private static final int SILENT = 0;

    private final FakeNode node = new FakeNode();
    private final Map<InetAddress, Integer> statuses =
            new ConcurrentHashMap<>(Map.of(FIRST, 200, SECOND, 200));
    private final Map<InetAddress, HttpsServer> servers = new HashMap<>();
    private final Set<InetSocketAddress> clients = ConcurrentHashMap.newKeySet();
    private final AtomicInteger probes = new AtomicInteger();
    private final AtomicReference<List<Set<InetAddress>>> avoidedAndSilent =
            new AtomicReference<>();
    private final Set<InetAddress> everSilent = ConcurrentHashMap.newKeySet();
    private ApiServerLiveness liveness;

    @BeforeEach
    void open() throws IOException {
        int port = serve(SECOND, serve(FIRST, 0));
        node.server.add(
                new EndpointSliceBuilder()
                        .withNewMetadata()
                        .withNamespace("default")
                        .withName("kubernetes")
                        .endMetadata()
                        .addNewEndpoint()
                        .withAddresses("127.0.0.1")
                        .endEndpoint()
                        .addNewEndpoint()
                        .withAddresses("127.0.0.2")
                        .endEndpoint()
                        .addNewPort()
                        .withPort(port)
                        .endPort()
                        .build());
        liveness =
                ApiServerLiveness.open(
                        node.context,
                        ClientTls.insecure(),
                        Duration.ofSeconds(4),
                        (avoided, silent) -> {
                            everSilent.addAll(silent);
                            avoidedAndSilent.set(List.of(avoided, silent));
                        });
        await().atMost(Duration.ofMinutes(1)).until(() -> probes.get() >= 4);
    }

    @AfterEach
    void close() {
        liveness.close();
        servers.values().forEach(server -> server.stop(0));
        node.close();
    }

    @Test
    void serverIsAvoidedWhileItIsNotReadyUnlessNoneIs() {
        statuses.put(SECOND, 500);
        awaitState(List.of(Set.of(SECOND), Set.of()));
        statuses.put(FIRST, 503);
        awaitState(NONE);
        statuses.put(SECOND, 401);
        awaitState(List.of(Set.of(FIRST), Set.of()));

        assertTrue(clients.size() < probes.get(), "the probes share connections");
    }

    @Test
    void deadServerIsAvoidedAndASilentOneAlsoLosesItsConnections() {
        statuses.put(SECOND, SILENT);
        awaitState(List.of(Set.of(SECOND), Set.of(SECOND)));
        statuses.put(SECOND, 200);
        awaitState(NONE);
        servers.remove(FIRST).stop(0);
        awaitState(List.of(Set.of(FIRST), Set.of()));
    }

    @Test
    void silentServerLosesItsConnectionsAlthoughItHasLeftTheEndpoints()
            throws InterruptedException {
        statuses.put(SECOND, SILENT);
        var slices = node.context.client().resource(EndpointSlice.class);
        EndpointSlice slice = slices.require("default", "kubernetes");
        slice.getEndpoints().removeLast();
        slices.update(slice);

        await().atMost(Duration.ofMinutes(1)).until(() -> everSilent.contains(SECOND));
        await().atMost(Duration.ofMinutes(1)).until(avoidedAndSilent::get, NONE::equals);
    }

    private void awaitState(List<Set<InetAddress>> wanted) {
        await().atMost(Duration.ofMinutes(1)).until(avoidedAndSilent::get, wanted::equals);
    }

    private int serve(InetAddress address, int port) throws IOException {
        var pki = new TestPki("CN=cluster");
        var own = pki.issue("CN=server", KeyPurposeId.id_kp_serverAuth, Duration.ofDays(1));
        var server = HttpsServer.create(new InetSocketAddress(address, port), 0);
        server.setHttpsConfigurator(
                new HttpsConfigurator(
                        SslContexts.of(
                                SslContexts.trusting(List.of(pki.certificate())),
                                SslContexts.presenting(List.of(own.certificate()), own.key()))));
        server.createContext(
                "/readyz",
                exchange -> {
                    clients.add(exchange.getRemoteAddress());
                    probes.incrementAndGet();
                    int status = statuses.get(address);
                    if (status != SILENT) {
                        try (exchange) {
                            exchange.sendResponseHeaders(status, 2);
                            exchange.getResponseBody().write("ok".getBytes(UTF_8));
                        }
                    }
                });
        server.start();
        servers.put(address, server);
        return server.getAddress().getPort();
    }
}
