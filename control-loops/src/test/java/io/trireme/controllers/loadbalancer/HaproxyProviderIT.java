package io.trireme.controllers.loadbalancer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;

import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.trireme.api.pod.SourceRanges;
import io.trireme.client.ApiClient;
import io.trireme.client.DeleteOptions;
import io.trireme.client.testing.FakeApiServer;
import io.trireme.controllers.loadbalancer.LoadBalancerProvider.Outcome;

import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** The controller with Debian's HAProxy. The pool and the nodes are loopback addresses. */
final class HaproxyProviderIT {
    private static final String CLASS = "trireme.io/haproxy";
    private static final String ADDRESS = "127.29.0.1";
    private static final AddressPool POOL = AddressPool.parse(List.of(ADDRESS + "-127.29.0.9"));

    @TempDir Path root;

    private final FakeApiServer api = new FakeApiServer(InstantSource.system());
    private final List<HttpServer> nodePorts = new ArrayList<>();
    private Path directory;
    private Process haproxy;
    private int port;

    @BeforeEach
    void startHaproxy() throws IOException {
        directory = Files.createDirectory(root.resolve("services"));
        Path main =
                Files.writeString(
                        root.resolve("haproxy.cfg"),
                        "global\n  maxconn 100\n  stats socket %s\ndefaults\n  mode http\n"
                                .formatted(root.resolve("stats")));
        Path program = Path.of("/usr/sbin/haproxy");
        assertTrue(Files.isExecutable(program), "install haproxy");
        haproxy =
                new ProcessBuilder(
                                program.toString(),
                                "-W",
                                "-S",
                                root.resolve("master").toString(),
                                "-f",
                                main.toString(),
                                "-f",
                                directory.toString())
                        .redirectErrorStream(true)
                        .redirectOutput(root.resolve("log").toFile())
                        .start();
        eventually().until(() -> Files.readString(root.resolve("log")).contains("Loading success"));
        try (var free = new ServerSocket(0)) {
            port = free.getLocalPort();
        }
    }

    @AfterEach
    void stopHaproxy() throws InterruptedException {
        List<ProcessHandle> workers = haproxy.descendants().toList();
        haproxy.destroyForcibly().waitFor();
        workers.forEach(ProcessHandle::destroyForcibly);
        nodePorts.forEach(server -> server.stop(0));
    }

    @Test
    void serviceOfTheClassIsServedByTheNodesUntilItIsDeleted() throws Exception {
        int nodePort = addNode("127.29.1.1", 0, Map.of());
        addNode(
                "127.29.1.3",
                nodePort,
                Map.of("node.kubernetes.io/exclude-from-external-load-balancers", ""));
        Service web = service("web", nodePort);
        web.getSpec().setLoadBalancerSourceRanges(List.of(" 127.29.2.0/24 "));
        api.add(web);
        Service builtIn = service("built-in", nodePort);
        builtIn.getSpec().setLoadBalancerClass(null);
        builtIn.getMetadata().setFinalizers(List.of("service.kubernetes.io/load-balancer-cleanup"));
        api.add(builtIn);
        var client = new ApiClient(api);

        try (var _ = LoadBalancerController.open(client, CLASS, provider())) {
            eventually().until(() -> PoolPlan.addresses(stored("web")).equals(List.of(ADDRESS)));
            assertEquals(
                    "Proxy",
                    stored("web")
                            .getStatus()
                            .getLoadBalancer()
                            .getIngress()
                            .getFirst()
                            .getIpMode());
            assertEquals(Set.of("127.29.1.1"), responders("127.29.2.1"));
            assertEquals(Set.of(""), responders("127.29.3.1"));

            addNode("127.29.1.2", nodePort, Map.of());
            eventually()
                    .until(
                            () -> responders("127.29.2.1"),
                            Set.of("127.29.1.1", "127.29.1.2")::equals);

            client.resource(Service.class).delete("shop", "web", DeleteOptions.DEFAULT);
            eventually().until(() -> api.stored(Service.class).size() == 1);
            eventually()
                    .untilAsserted(() ->
                            assertThrows(ConnectException.class, () -> responders("127.29.2.1")));
        }
        assertEquals(
                builtIn.getMetadata().getFinalizers(),
                stored("built-in").getMetadata().getFinalizers());
        assertEquals(List.of(), PoolPlan.addresses(stored("built-in")));
    }

    @Test
    void policyLocalUsesOnlyNodesWhoseHealthCheckPasses() throws Exception {
        int nodePort = addNode("127.29.1.1", 0, Map.of());
        addNode("127.29.1.2", nodePort, Map.of());
        int healthPort = serve("127.29.1.1", 0, 503);
        serve("127.29.1.2", healthPort, 200);
        Service web = service("web", nodePort);
        web.getSpec().setExternalTrafficPolicy("Local");
        web.getSpec().setHealthCheckNodePort(healthPort);
        api.add(web);

        try (var _ = LoadBalancerController.open(new ApiClient(api), CLASS, provider())) {
            eventually().until(() -> responders("127.29.2.1"), Set.of("127.29.1.2")::equals);
        }
    }

    @Test
    void serviceThatCannotBeServedLeavesNoFileAndBlocksNoOther() throws Exception {
        HaproxyProvider provider = provider();
        Service udp = service("udp", 30_000);
        udp.getSpec().getPorts().getFirst().setProtocol("UDP");
        Service text = service("text", 30_000);
        text.getSpec().setLoadBalancerSourceRanges(List.of("10.0.0.0/8\n  bind :1"));
        Service busy = service("busy", 30_000);

        assertTrue(rejection(provider, udp).contains("is not TCP"));
        assertTrue(rejection(provider, text).contains("is not a CIDR"));
        assertThrows(
                IllegalArgumentException.class,
                () -> provider.ensure(service("../web\nglobal", 30_000), List.of()));
        try (var _ = new ServerSocket(port, 1, InetAddress.ofLiteral(ADDRESS))) {
            assertTrue(rejection(provider, busy).contains("cannot listen at " + ADDRESS));
        }
        assertFalse(
                Files.readString(root.resolve("log")).contains("Reloading"),
                "a reload that cannot bind pauses all listeners");

        try (var files = Files.list(directory)) {
            assertEquals(List.of(), files.toList());
        }
        assertEquals(new Outcome.Balanced(List.of(ADDRESS)), provider.ensure(busy, List.of()));
    }

    @Test
    void fileThatHaproxyRejectsIsTakenBack() throws Exception {
        Files.writeString(directory.resolve("own.cfg"), "not accepted\n");

        assertTrue(rejection(provider(), service("web", 30_000)).contains("HAProxy rejected"));

        assertFalse(Files.exists(directory.resolve("shop.web.cfg")));
    }

    @Test
    void addressOfAVanishedServiceLeadsOnlyToItsNextHolder() throws Exception {
        HaproxyProvider provider = provider();
        var balanced = new Outcome.Balanced(List.of(ADDRESS));
        assertEquals(balanced, provider.ensure(service("vanished", 30_000), List.of()));

        assertEquals(balanced, provider.ensure(service("next", 30_001), List.of()));

        try (var files = Files.list(directory)) {
            assertEquals(List.of(directory.resolve("shop.next.cfg")), files.toList());
        }
    }

    @Test
    void longerIpv6AddressIsNotTakenForAnAddressAndAPort() {
        String text = HaproxyPlan.text(service("web", 30_000), List.of("fd00::1:5"), List.of());

        assertTrue(HaproxyPlan.listensAt(text, "fd00::1:5"));
        assertFalse(HaproxyPlan.listensAt(text, "fd00::1"));
    }

    @Test
    void sourceRangesOfTheAnnotationApply() {
        Service web = service("web", 30_000);
        web.getMetadata().setAnnotations(Map.of(SourceRanges.ANNOTATION, "127.29.2.0/24"));

        String text = HaproxyPlan.text(web, List.of(ADDRESS), List.of());

        assertTrue(
                text.contains("acl allowed src 127.29.2.0/24\n  tcp-request connection reject"),
                text);
    }

    @Test
    void missingMasterSocketIsReportedInAnEvent() throws Exception {
        api.add(service("web", 30_000));
        Path missing = root.resolve("missing");
        var provider = HaproxyProvider.open(POOL, directory, missing);

        try (var _ = LoadBalancerController.open(new ApiClient(api), CLASS, provider)) {
            eventually()
                    .until(() ->
                            api.stored(Event.class).stream()
                                    .anyMatch(event ->
                                            event.getMessage()
                                                    .contains("master socket " + missing)));
        }
    }

    @Test
    void fileOfAnUnfinishedReloadIsDroppedAtTheStart() throws IOException {
        Path file = Files.writeString(directory.resolve("shop.web.cfg"), "not accepted");
        Files.writeString(directory.resolve("shop.web.pending"), "");

        HaproxyProvider _ = provider();

        assertFalse(Files.exists(file));
    }

    private HaproxyProvider provider() throws IOException {
        return HaproxyProvider.open(POOL, directory, root.resolve("master"));
    }

    private static String rejection(HaproxyProvider provider, Service service)
            throws InterruptedException {
        return ((Outcome.Refused) provider.ensure(service, List.of(service))).why();
    }

    private Service stored(String name) {
        return api.stored(Service.class).stream()
                .filter(one -> one.getMetadata().getName().equals(name))
                .findFirst()
                .orElseThrow();
    }

    private Service service(String name, int nodePort) {
        return new ServiceBuilder()
                .withNewMetadata()
                .withNamespace("shop")
                .withName(name)
                .endMetadata()
                .withNewSpec()
                .withType("LoadBalancer")
                .withLoadBalancerClass(CLASS)
                .withIpFamilies("IPv4")
                .addNewPort()
                .withPort(port)
                .withNodePort(nodePort)
                .endPort()
                .endSpec()
                .build();
    }

    private int addNode(String address, int nodePort, Map<String, String> labels)
            throws IOException {
        int bound = serve(address, nodePort, 200);
        api.add(
                new NodeBuilder()
                        .withNewMetadata()
                        .withName(address)
                        .withLabels(labels)
                        .endMetadata()
                        .withNewStatus()
                        .addNewAddress(address, "InternalIP")
                        .endStatus()
                        .build());
        return bound;
    }

    /** Serves HTTP with the address as the body, and returns the port. */
    private int serve(String address, int wantedPort, int status) throws IOException {
        var server =
                HttpServer.create(
                        new InetSocketAddress(InetAddress.ofLiteral(address), wantedPort), 0);
        server.createContext(
                "/",
                exchange -> {
                    try (exchange) {
                        exchange.sendResponseHeaders(status, address.length());
                        exchange.getResponseBody().write(address.getBytes(UTF_8));
                    }
                });
        server.start();
        nodePorts.add(server);
        return server.getAddress().getPort();
    }

    /** The nodes that respond to six connections from a client; "" for a closed connection. */
    private Set<String> responders(String client) throws IOException {
        var responders = new TreeSet<String>();
        for (int i = 0; i < 6; i++) {
            try (var socket =
                    new Socket(
                            InetAddress.ofLiteral(ADDRESS),
                            port,
                            InetAddress.ofLiteral(client),
                            0)) {
                socket.setSoTimeout(20_000);
                socket.getOutputStream().write("GET / HTTP/1.0\r\n\r\n".getBytes(UTF_8));
                String response = new String(socket.getInputStream().readAllBytes(), UTF_8);
                responders.add(response.substring(response.lastIndexOf('\n') + 1));
            } catch (ConnectException e) {
                throw e;
            } catch (SocketException _) {
                responders.add("");
            }
        }
        return responders;
    }

    private static ConditionFactory eventually() {
        return Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(50))
                .ignoreExceptionsInstanceOf(IOException.class);
    }
}
