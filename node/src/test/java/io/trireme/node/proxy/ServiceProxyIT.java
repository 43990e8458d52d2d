package io.trireme.node.proxy;

import static io.trireme.node.network.TestCluster.eventually;
import static io.trireme.node.network.TestHost.LONG;
import static io.trireme.node.network.TestHost.SHORT;
import static io.trireme.node.network.TestHost.exchange;
import static io.trireme.node.proxy.HealthCheckServersIT.get;
import static io.trireme.node.proxy.TestService.loadBalancer;
import static io.trireme.node.proxy.TestService.ready;
import static io.trireme.node.proxy.TestService.service;
import static io.trireme.node.proxy.TestService.slice;
import static io.trireme.node.proxy.TestService.terminating;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.ClientIPConfig;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.SessionAffinityConfig;
import io.fabric8.kubernetes.api.model.Taint;
import io.fabric8.kubernetes.api.model.discovery.v1.Endpoint;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.trireme.client.ApiClient;
import io.trireme.node.NodeContext;
import io.trireme.node.linux.Commands;
import io.trireme.node.linux.Nftables;
import io.trireme.node.network.Sysctls;
import io.trireme.node.network.TestCluster;
import io.trireme.node.network.TestHost;
import io.trireme.node.network.TestHost.Reply;
import io.trireme.node.task.HealthTracker;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.ConnectException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.PortUnreachableException;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Real TCP and UDP through the kernel's rules, on nodes 1 and 3 of a {@link TestCluster}. These two
 * are joined by VXLAN. The pods {@code client} and {@code near} are on node 1, {@code far} on node
 * 3.
 */
@Tag("root")
final class ServiceProxyIT {
    private static final String FAILURES =
            "kubeproxy_sync_proxy_rules_nftables_sync_failures_total{ip_family=\"IPv4\"}";
    private static final String FULL_SYNCS =
            "kubeproxy_sync_full_proxy_rules_duration_seconds{ip_family=\"IPv4\"}";
    private static final Duration NEVER = Duration.ofHours(1);

    private static TestCluster cluster;
    private static ApiClient api;
    private static TestHost node1;
    private static TestHost node3;
    private static TestHost outside;
    private static TestHost client;
    private static TestHost near;
    private static TestHost far;
    private static int markers;

    private static final List<Running> proxies = new ArrayList<>();

    private record Running(ServiceProxy proxy, NodeContext context) {}

    @BeforeAll
    static void startCluster(@TempDir Path directory) throws Exception {
        cluster = new TestCluster(directory);
        api = new ApiClient(cluster.api());
        node1 = cluster.node(1);
        node3 = cluster.node(3);
        outside = cluster.outside();
        client = cluster.pod("client", node1);
        near = cluster.pod("near", node1);
        far = cluster.pod("far", node3);
        proxies.add(open(node1, NEVER));
        proxies.add(open(node3, NEVER));
    }

    @AfterAll
    static void stopCluster() throws Exception {
        proxies.forEach(running -> running.proxy().close());
        cluster.close();
    }

    /** A failed transaction is repaired by a full sync, so only the metrics would show it. */
    @AfterEach
    void noTransactionFailed() {
        for (Running running : proxies) {
            assertEquals(0, running.context().metrics().counter(FAILURES).getCount());
        }
    }

    @Test
    void clusterIpBalancesAndKeepsThePodsAddress() throws Exception {
        create(
                service("web", "10.96.1.1", "fd96::11"),
                ready(near.ipv4(), "node1"),
                ready(far.ipv4(), "node3"));
        cluster.api()
                .add(slice("web", "IPv6", ready(near.ipv6(), "node1"), ready(far.ipv6(), "node3")));
        awaitProgrammed();

        for (String source : List.of(client.ipv4(), client.ipv6())) {
            String address = source.contains(":") ? "fd96::11" : "10.96.1.1";
            var tcp = new HashSet<Reply>();
            var udp = new HashSet<Reply>();
            for (int i = 0; i < 40; i++) {
                tcp.add(client.tcp(address, 80));
                udp.add(exchange(client.udpFlow(address, 80), LONG));
            }
            assertEquals(Set.of(new Reply(near, source), new Reply(far, source)), tcp);
            assertEquals(tcp, udp);
            assertEquals(Set.of("far", "near"), servers(node1, address));
        }
    }

    @Test
    void podReachesItselfAndNodesThroughAService() throws Exception {
        create(service("self", "10.96.1.2"), ready(client.ipv4(), "node1"));
        create(service("host", "10.96.1.3"), ready(node3.ipv4(), "node3"));
        create(service("api", "10.96.1.4"), ready(outside.ipv4(), null));

        assertEquals(new Reply(client, "10.244.1.1"), client.tcp("10.96.1.2", 80));
        assertEquals(new Reply(node3, client.ipv4()), client.tcp("10.96.1.3", 80));
        assertEquals(new Reply(node3, far.ipv4()), far.tcp("10.96.1.3", 80));
        assertEquals("node3", node1.tcp("10.96.1.3", 80).server());
        assertEquals("node3", node3.tcp("10.96.1.3", 80).server());
        assertEquals(new Reply(outside, node1.ipv4()), client.tcp("10.96.1.4", 80));
    }

    @Test
    void serviceWithoutEndpointsRejectsAtOnce() throws Exception {
        create(loadBalancer("empty", "10.96.1.5", 30005, "203.0.113.5"));
        create(service("empty6", "fd96::15"));

        assertRefused(client, "10.96.1.5", 80);
        assertRefused(client, "10.96.1.5", 81);
        assertRefused(client, "fd96::15", 80);
        assertRefused(node1, "10.96.1.5", 80);
        assertRefused(client, "203.0.113.5", 80);
        assertRefused(outside, node1.ipv4(), 30005);
        assertThrows(
                PortUnreachableException.class,
                () -> exchange(client.udpFlow("10.96.1.5", 80), LONG));
    }

    @Test
    void sliceWithTheHeadlessLabelIsIgnored() throws Exception {
        create(service("marked", "10.96.9.1"), ready(near.ipv4(), "node1"));
        EndpointSlice slice = api.resource(EndpointSlice.class).require("default", "marked-4");
        slice.getMetadata().getLabels().put("service.kubernetes.io/headless", "");
        api.resource(EndpointSlice.class).update(slice);
        awaitProgrammed();
        assertRefused(client, "10.96.9.1", 80);
    }

    @Test
    void conntrackGetsKubeProxysTimeoutsUnlessTheyWereChanged() throws Exception {
        String prefix = "/proc/sys/net/netfilter/nf_conntrack_tcp_timeout_";
        Callable<String> timeouts =
                () -> node3.namespace().run("cat", prefix + "close_wait", prefix + "established");
        eventually().until(timeouts, "3600\n86400\n"::equals);

        node3.namespace().commands().run(List.of("tee", prefix + "established"), "7200");
        new Sysctls(node3.namespace().commands(), _ -> {}).syncConntrackTimeouts();
        assertEquals("3600\n7200\n", timeouts.call());
    }

    @Test
    void healthPortOpensOnceItIsFreeAndReportsAScaleDown() throws Exception {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        TestHost node2 = cluster.node(2);
        var occupant = new ServerSocket(0, 1, loopback);
        int port = occupant.getLocalPort();
        try (var proxy =
                ServiceProxy.open(
                        cluster.context(node2),
                        node2.namespace().commands(),
                        loopback,
                        TestProxy.config(new ProxyPorts(port, 0)),
                        Duration.ofMillis(200))) {
            try (occupant) {
                eventually().until(proxy::isForwarding);
            }
            eventually()
                    .until(() -> get(port, "/healthz").matches("(?s)HTTP/1.1 200 .*lastUpdated.*"));

            Node node = api.resource(Node.class).require("", "node2");
            node.getSpec()
                    .getTaints()
                    .add(new Taint("NoSchedule", "ToBeDeletedByClusterAutoscaler", null, null));
            api.resource(Node.class).update(node);
            eventually().until(() -> get(port, "/healthz").startsWith("HTTP/1.1 503 "));
            assertTrue(get(port, "/livez").startsWith("HTTP/1.1 200 "));
        }
    }

    @Test
    void proxyThatCannotWriteItsRulesIsUnhealthy() throws Exception {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        int port;
        try (var free = new ServerSocket(0, 1, loopback)) {
            port = free.getLocalPort();
        }
        try (var proxy =
                ServiceProxy.open(
                        cluster.context(cluster.node(2)),
                        new Commands(List.of("false")),
                        loopback,
                        TestProxy.config(new ProxyPorts(0, port)),
                        NEVER)) {
            eventually().until(() -> get(port, "/proxyMode").endsWith("\r\n\r\nnftables"));
            assertTrue(get(port, "/healthz").startsWith("HTTP/1.1 503 "));
            eventually()
                    .until(
                            () -> proxy.health().health().cause(),
                            cause -> cause.startsWith("cannot program Services: nft "));
        }
    }

    @Test
    void clusterDnsAddressIsNeverRejected() throws Exception {
        node1.namespace().ip("address add 10.96.0.10/32 dev lo");
        node1.serveUdp(new InetSocketAddress(InetAddress.ofLiteral("10.96.0.10"), 80));
        assertEquals(
                new Reply(node1, client.ipv4()), exchange(client.udpFlow("10.96.0.10", 80), LONG));

        create(service("placeholder", "10.96.0.10"));

        assertEquals(
                new Reply(node1, client.ipv4()), exchange(client.udpFlow("10.96.0.10", 80), LONG));
        assertEquals(new Reply(node1, client.ipv4()), client.tcp("10.96.0.10", TestHost.PORT));
    }

    @Test
    void externalFrontendsReachAnEndpointOnAnotherNode() throws Exception {
        Service service = loadBalancer("public", "10.96.1.6", 30006, "203.0.113.6");
        service.getSpec().setExternalIPs(List.of("198.51.100.6"));
        create(service, ready(far.ipv4(), "node3"));
        cluster.routeToNode("203.0.113.6", node1);
        cluster.routeToNode("198.51.100.6", node1);

        var masqueraded = new Reply(far, "10.244.1.1");
        for (TestHost from : List.of(outside, client)) {
            assertEquals(masqueraded, from.tcp(node1.ipv4(), 30006));
            assertEquals(masqueraded, from.tcp("203.0.113.6", 80));
            assertEquals(masqueraded, from.tcp("198.51.100.6", 80));
            assertEquals(masqueraded, exchange(from.udpFlow(node1.ipv4(), 30006), LONG));
            assertEquals("far", from.tcp(node3.ipv4(), 30006).server());
        }
        assertEquals(masqueraded, node1.tcp(node1.ipv4(), 30006));
        assertRefused(node1, "127.0.0.1", 30006);
    }

    @Test
    void externalPolicyLocalKeepsTheClientsAddress() throws Exception {
        Service service = loadBalancer("local", "10.96.1.7", 30007, "203.0.113.7");
        service.getSpec().setExternalTrafficPolicy("Local");
        create(service, ready(far.ipv4(), "node3"));

        assertEquals(new Reply(far, outside.ipv4()), outside.tcp(node3.ipv4(), 30007));
        assertDropped(outside, node1.ipv4(), 30007);
        assertEquals(new Reply(far, client.ipv4()), client.tcp("203.0.113.7", 80));
        assertEquals("far", node1.tcp(node1.ipv4(), 30007).server());
    }

    @Test
    void internalPolicyLocalStaysOnTheNode() throws Exception {
        Service service = service("daemon", "10.96.1.8");
        service.getSpec().setInternalTrafficPolicy("Local");
        create(service, ready(near.ipv4(), "node1"));

        assertEquals(new Reply(near, client.ipv4()), client.tcp("10.96.1.8", 80));
        assertDropped(far, "10.96.1.8", 80);
    }

    @Test
    void sourceRangesRestrictTheIngressAddressOnly() throws Exception {
        Service service = loadBalancer("restricted", "10.96.1.9", 30009, "203.0.113.9");
        service.getSpec().setLoadBalancerSourceRanges(List.of(" 192.168.3.0/24", "192.168.3.9/32"));
        create(service, ready(near.ipv4(), "node1"));
        cluster.routeToNode("203.0.113.9", node1);

        assertEquals("near", outside.tcp("203.0.113.9", 80).server());
        assertDropped(client, "203.0.113.9", 80);
        assertEquals("near", client.tcp(node1.ipv4(), 30009).server());
    }

    @Test
    void terminatingEndpointKeepsItsConnectionsAndIsTheLastResort() throws Exception {
        create(service("rolling", "10.96.1.10"), ready(near.ipv4(), "node1"));
        try (Socket open = client.connect("10.96.1.10", 80, LONG)) {
            setEndpoints("rolling", terminating(near.ipv4(), "node1"), ready(far.ipv4(), "node3"));
            assertEquals(Set.of("far"), servers(client, "10.96.1.10"));

            setEndpoints("rolling", terminating(near.ipv4(), "node1"));
            assertEquals(Set.of("near"), servers(client, "10.96.1.10"));

            setEndpoints("rolling");
            assertRefused(client, "10.96.1.10", 80);
            assertEquals("near", exchange(open, "").server());
        }
    }

    @Test
    void udpFlowsMoveToTheNewEndpoint() throws Exception {
        // This flow begins before the Service exists, and gets a conntrack entry without NAT.
        DatagramSocket toClusterIp = client.udpFlow("10.96.1.11", 80);
        assertThrows(IOException.class, () -> exchange(toClusterIp, SHORT));
        create(
                loadBalancer("syslog", "10.96.1.11", 30011, "203.0.113.11"),
                ready(near.ipv4(), "node1"));
        DatagramSocket toNodePort = outside.udpFlow(node1.ipv4(), 30011);
        for (DatagramSocket flow : List.of(toClusterIp, toNodePort)) {
            eventually().until(() -> exchange(flow, SHORT).server().equals("near"));
        }

        setEndpoints("syslog", ready(far.ipv4(), "node3"));

        for (DatagramSocket flow : List.of(toClusterIp, toNodePort)) {
            eventually().until(() -> exchange(flow, SHORT).server().equals("far"));
        }
    }

    @Test
    void affinitySurvivesARestartAndEndsWithTheEndpoint() throws Exception {
        create(sticky("sticky", "10.96.1.12", 3600), ready(far.ipv4(), "node3"));
        assertEquals("far", client.tcp("10.96.1.12", 80).server());
        setEndpoints("sticky", ready(near.ipv4(), "node1"), ready(far.ipv4(), "node3"));
        assertEquals(Set.of("far"), servers(client, "10.96.1.12"));

        proxies.getFirst().proxy().close();
        proxies.set(0, open(node1, NEVER));
        awaitProgrammed();
        assertTrue(table(node1).contains("{ " + client.ipv4() + " "), "the client is remembered");
        assertEquals(Set.of("far"), servers(client, "10.96.1.12"));

        setEndpoints("sticky", ready(near.ipv4(), "node1"));
        assertEquals(Set.of("near"), servers(client, "10.96.1.12"));
    }

    @Test
    void everyKindOfTrafficLeavesASuspectedNodeAndReturns() throws Exception {
        Endpoint lost = ready(far.ipv4(), "node3");
        cluster.routeToNode("203.0.113.71", node1);
        create(loadBalancer("spread", "10.96.7.1", 30071, "203.0.113.71"), lost);
        create(sticky("tied", "10.96.7.2", 3600), lost);
        create(service("alone", "10.96.7.3"), lost);
        DatagramSocket flow = client.udpFlow("10.96.7.1", 80);
        assertEquals("far", exchange(flow, LONG).server());
        assertEquals("far", client.tcp("10.96.7.2", 80).server());
        setEndpoints("spread", lost, ready(near.ipv4(), "node1"));
        setEndpoints("tied", lost, ready(near.ipv4(), "node1"));

        ServiceProxy proxy = proxies.getFirst().proxy();
        proxy.avoidNodes(Set.of("node3"));
        try {
            eventually().until(() -> exchange(flow, SHORT).server().equals("near"));
            assertEquals(Set.of("near"), servers(client, "10.96.7.1"));
            assertEquals(Set.of("near"), servers(client, "10.96.7.2"));
            assertEquals(Set.of("near"), servers(outside, "203.0.113.71"));
            for (int i = 0; i < 40; i++) {
                assertEquals("near", outside.tcp(node1.ipv4(), 30071).server());
            }
            assertEquals(Set.of("far"), servers(client, "10.96.7.3"));
        } finally {
            proxy.avoidNodes(Set.of());
        }
        eventually().until(() -> servers(client, "10.96.7.1"), Set.of("far", "near")::equals);
    }

    @Test
    void handshakeWithASuspectedNodeCompletesWithAnotherEndpoint() throws Exception {
        TestHost mute = cluster.pod("mute", node3);
        mute.namespace()
                .run(
                        "nft",
                        "table ip mute { chain in { type filter hook input priority 0; drop; }; }");
        create(service("hanging", "10.96.7.4"), ready(mute.ipv4(), "node3"));
        var request = new FutureTask<>(() -> client.tcp("10.96.7.4", 80).server());
        Thread.ofPlatform().name("request").start(request);
        eventually()
                .until(() ->
                        node1.namespace().run("conntrack", "--dump").contains("dst=10.96.7.4 "));
        setEndpoints("hanging", ready(mute.ipv4(), "node3"), ready(near.ipv4(), "node1"));

        proxies.getFirst().proxy().avoidNodes(Set.of("node3"));
        try {
            assertEquals("near", request.get());
        } finally {
            proxies.getFirst().proxy().avoidNodes(Set.of());
        }
    }

    @Test
    void podLeavesASilentApiServerAlthoughItOnlyReads() throws Exception {
        TestHost node2 = cluster.node(2);
        TestHost pod = cluster.pod("informer", node2);
        // The proxy's commands see the pod's namespace where a runtime would have put it.
        String mount =
                "mount -t tmpfs none /run && mkdir /run/netns && ln -s %s /run/netns/pod && exec nsenter --net=%s \"$@\""
                        .formatted(pod.namespace().path(), node2.namespace().path());
        var commands = new Commands(List.of("unshare", "--mount", "sh", "-c", mount, "sh"));
        create(service("kubernetes", "10.96.0.1"), ready(node1.ipv4(), null));
        create(service("other", "10.96.7.9"), ready(node1.ipv4(), null));
        try (var proxy =
                ServiceProxy.open(
                        cluster.context(node2),
                        commands,
                        InetAddress.getLoopbackAddress(),
                        TestProxy.config(ProxyPorts.NONE),
                        NEVER)) {
            eventually().until(proxy::isForwarding);
            try (Socket watch = pod.connect("10.96.0.1", 80, LONG);
                    Socket ofHost = node2.connect("10.96.0.1", 80, LONG);
                    Socket unrelated = pod.connect("10.96.7.9", 80, LONG)) {
                setEndpoints("kubernetes", ready(node1.ipv4(), null), ready(node3.ipv4(), null));
                var failing = Set.of(InetAddress.ofLiteral(node1.ipv4()));

                proxy.avoidApiServers(failing, Set.of());
                eventually().until(() -> servers(pod, "10.96.0.1"), Set.of("node3")::equals);
                assertEquals("node1", exchange(watch, "").server());
                proxy.avoidApiServers(failing, failing);

                assertThrows(SocketException.class, () -> watch.getInputStream().read());
                assertThrows(SocketException.class, () -> ofHost.getInputStream().read());
                assertEquals("node1", exchange(unrelated, "").server());
            }
            proxy.avoidApiServers(Set.of(), Set.of());
            eventually().until(() -> servers(pod, "10.96.0.1"), Set.of("node1", "node3")::equals);
        }
        api.resource(Service.class)
                .delete(api.resource(Service.class).require("default", "kubernetes"));
    }

    @Test
    void affinityExpires() throws Exception {
        create(sticky("brief", "10.96.1.13", 1), ready(far.ipv4(), "node3"));
        assertEquals("far", near.tcp("10.96.1.13", 80).server());

        setEndpoints("brief", ready(client.ipv4(), "node1"), ready(far.ipv4(), "node3"));

        // Every connection renews the affinity, so the client has to pause for longer than that.
        eventually()
                .pollInterval(Duration.ofMillis(1100))
                .until(() -> near.tcp("10.96.1.13", 80).server().equals("client"));
    }

    @Test
    void restartLosesNoConnectionAndWaitsForTheApi() throws Exception {
        create(service("steady", "10.96.1.14"), ready(far.ipv4(), "node3"));
        create(sticky("obsolete", "10.96.1.15", 60), ready("10.244.3.215", "node3"));
        var stop = new AtomicBoolean();
        var load =
                new FutureTask<>(() -> {
                    while (!stop.get()) {
                        assertEquals("far", client.tcp("10.96.1.14", 80).server());
                    }
                    return true;
                });
        Thread.ofPlatform().name("load").start(load);
        try {
            proxies.getFirst().proxy().close();
            api.resource(Service.class)
                    .delete(api.resource(Service.class).require("default", "obsolete"));
            var rejections = new AtomicInteger();
            cluster.api()
                    .intercept(call -> {
                        if (call.pathAndQuery().contains("endpointslices")) {
                            rejections.incrementAndGet();
                            throw new IllegalStateException("the API server is away");
                        }
                    });
            proxies.set(0, open(node1, NEVER));
            eventually()
                    .until(() ->
                            rejections.get() >= 1
                                    && proxies.getFirst().context().informers().unsynced().size()
                                            == 1);
            assertTrue(table(node1).contains("10.96.1.15"));

            cluster.api().clearInterceptors();
            awaitProgrammed();
        } finally {
            cluster.api().clearInterceptors();
            stop.set(true);
        }
        assertTrue(load.get());
        for (TestHost node : List.of(node1, node3)) {
            assertFalse(table(node).contains("10.96.1.15"));
            assertFalse(table(node).contains("10.244.3.215"));
        }
    }

    @Test
    void flushedOrRedefinedTableIsRepaired() throws Exception {
        create(service("repaired", "10.96.1.16"), ready(near.ipv4(), "node1"));
        var nftables = new Nftables(node1.namespace().commands());
        proxies.getFirst().proxy().close();
        nftables.apply(
                "delete table %1$s\nadd table %1$s\nadd chain %1$s output\n"
                        .formatted(BaseRules.TABLE));
        proxies.set(0, open(node1, Duration.ofMillis(100)));
        var fullSyncs = proxies.getFirst().context().metrics().timer(FULL_SYNCS);

        eventually().until(() -> fullSyncs.getCount() == 1);
        var failures = proxies.getFirst().context().metrics().counter(FAILURES);
        assertEquals(1, failures.getCount());
        failures.dec();
        assertEquals("near", client.tcp("10.96.1.16", 80).server());
        for (String damage : List.of("flush table ", "delete table ")) {
            long before = fullSyncs.getCount();
            nftables.apply(damage + BaseRules.TABLE + "\n");
            eventually().until(() -> fullSyncs.getCount() == before + 1);
            assertEquals("near", client.tcp("10.96.1.16", 80).server());
        }
        noTransactionFailed();
        proxies.getFirst().proxy().close();
        proxies.set(0, open(node1, NEVER));
    }

    @Test
    void flushIsRepairedWithoutThePeriodicCheck() throws Exception {
        create(service("watched", "10.96.2.1"), ready(near.ipv4(), "node1"));
        try (var kernel = node1.monitor()) {
            proxies.getFirst().proxy().watch(kernel);

            node1.namespace().run("nft", "flush table " + BaseRules.TABLE);

            eventually().until(() -> client.tcp("10.96.2.1", 80, SHORT).server(), "near"::equals);
        }
    }

    @Test
    void badServiceDoesNotAffectOthers() throws Exception {
        create(service("good", "10.96.1.17"), ready(near.ipv4(), "node1"));
        Service bad = sticky("bad", "10.96.1.18", -5);
        bad.getSpec()
                .setExternalIPs(List.of("10.96.1.17", "1.2.3.4 }; flush ruleset", "fe80::1%eth0"));
        bad.getSpec().getPorts().getLast().setName("\"; flush ruleset");
        bad.getSpec().getPorts().getLast().setProtocol("SCTP");
        create(
                bad,
                ready(far.ipv4(), "node3"),
                ready("example.com", "node3"),
                ready(far.ipv4(), "node3"));

        assertEquals(Set.of("near"), servers(client, "10.96.1.17"));
        assertEquals(Set.of("far"), servers(client, "10.96.1.18"));
    }

    @Test
    void servicesWorkWithAnNftThatRejectsNumgenInAKey() throws Exception {
        create(
                service("old-nft", "10.96.2.2"),
                ready(near.ipv4(), "node1"),
                ready(far.ipv4(), "node3"));
        try (var proxy = openRejecting(" . numgen ")) {
            eventually().until(proxy::isForwarding);

            assertEquals(Set.of("near", "far"), servers(cluster.node(2), "10.96.2.2"));
        }
    }

    @Test
    void serviceWhoseRulesAreRejectedIsSkipped() throws Exception {
        create(service("accepted", "10.96.2.3"), ready(near.ipv4(), "node1"));
        create(service("rejected", "10.96.2.4"), ready(near.ipv4(), "node1"));
        try (var proxy = openRejecting("10.96.2.4")) {
            eventually().until(proxy::isForwarding);

            assertEquals("near", cluster.node(2).tcp("10.96.2.3", 80).server());
            assertFalse(table(cluster.node(2)).contains("10.96.2.4"));
            assertEquals(HealthTracker.State.HEALTHY, proxy.health().health().state());
        }
    }

    @Test
    void rejectedServiceIsProgrammedAsSoonAsItIsCorrected() throws Exception {
        create(service("corrected", "10.96.2.5"), ready("10.251.0.1", "elsewhere"));
        try (var proxy = openRejecting("10.251.0.1")) {
            eventually().until(proxy::isForwarding);

            setEndpoints("corrected", ready(near.ipv4(), "node1"));

            // The periodic retry comes after a minute.
            eventually()
                    .atMost(Duration.ofSeconds(40))
                    .until(() -> table(cluster.node(2)).contains("10.96.2.5"));
            assertEquals("near", cluster.node(2).tcp("10.96.2.5", 80).server());
        }
    }

    @Test
    void serviceLosesAnExternalIpOnceAServerOrNodeListensThere() throws Exception {
        Service taker = service("taker", "10.96.9.1");
        taker.getSpec().setExternalIPs(List.of(outside.ipv4()));
        taker.getSpec().getPorts().getFirst().setPort(TestHost.PORT);
        taker.getSpec().getPorts().getLast().setPort(10250);
        create(taker, ready(near.ipv4(), "node1"));
        assertEquals("near", client.tcp(outside.ipv4(), TestHost.PORT).server());
        assertTrue(table(node1).contains(outside.ipv4() + " . udp . 10250"));

        EndpointSlice servers = slice("kubernetes", "IPv4");
        servers.getMetadata().setName("kubernetes");
        servers.getMetadata()
                .setAnnotations(
                        Map.of("trireme.io/server-ports", outside.ipv4() + "/" + TestHost.PORT));
        servers = cluster.api().add(servers);
        eventually()
                .until(() -> client.tcp(outside.ipv4(), TestHost.PORT).server().equals("outside"));
        Node node = cluster.api().add(TestCluster.nodeObject("new", List.of(), outside.ipv4()));
        eventually().until(() -> !table(node1).contains(outside.ipv4() + " . udp . 10250"));

        assertEquals("near", client.tcp("10.96.9.1", TestHost.PORT).server());
        api.resource(Service.class).delete(api.resource(Service.class).require("default", "taker"));
        api.resource(Node.class).delete(node);
        api.resource(EndpointSlice.class).delete(servers);
        awaitProgrammed();
    }

    @Test
    void withAnotherCniPluginAnyAddressOfTheClustersRangeIsAPod() throws Exception {
        TestHost node = cluster.node(2);
        TestHost pod = cluster.pod("foreign", node);
        create(service("source", "10.96.9.2"), ready(near.ipv4(), "node1"));
        // For the proxy, the pod is outside its Node's range, as with Calico's own IPAM.
        Node other = TestCluster.nodeObject("other", List.of("10.244.200.0/24"));
        other.getMetadata()
                .setAnnotations(Map.of("networking.trireme.io/cluster-cidr", "10.244.0.0/16"));
        other = cluster.api().add(other);
        NodeContext context = cluster.context(node, "other");
        var config =
                new ProxyConfig(
                        ProxyPorts.NONE,
                        Set.of(),
                        InetAddress.ofLiteral("10.96.0.10"),
                        true,
                        false);

        try (var _ =
                ServiceProxy.open(
                        context,
                        node.namespace().commands(),
                        InetAddress.getLoopbackAddress(),
                        config,
                        NEVER)) {
            eventually().until(() -> table(node).contains("10.96.9.2"));

            assertEquals(new Reply(near, pod.ipv4()), pod.tcp("10.96.9.2", 80));
        } finally {
            api.resource(Node.class).delete(other);
            node.namespace().run("nft", "delete table " + BaseRules.TABLE);
        }
    }

    /** A proxy on node 2 whose programs fail if their input contains a text. */
    private static ServiceProxy openRejecting(String text) {
        TestHost node = cluster.node(2);
        String filter =
                "input=$(cat); case $input in *\"$0\"*) exit 1; esac; echo \"$input\" | \"$@\"";
        return ServiceProxy.open(
                cluster.context(node),
                new Commands(
                        List.of(
                                "nsenter",
                                "--net=" + node.namespace().path(),
                                "sh",
                                "-c",
                                filter,
                                text)),
                InetAddress.getLoopbackAddress(),
                TestProxy.config(ProxyPorts.NONE),
                NEVER);
    }

    private static Running open(TestHost node, Duration checkInterval) {
        NodeContext context = cluster.context(node);
        return new Running(
                ServiceProxy.open(
                        context,
                        node.namespace().commands(),
                        InetAddress.getLoopbackAddress(),
                        TestProxy.config(ProxyPorts.NONE),
                        checkInterval),
                context);
    }

    private static Service sticky(String name, String clusterIp, int seconds) {
        Service service = service(name, clusterIp);
        service.getSpec().setSessionAffinity("ClientIP");
        service.getSpec()
                .setSessionAffinityConfig(new SessionAffinityConfig(new ClientIPConfig(seconds)));
        return service;
    }

    private static void create(Service service, Endpoint... endpoints) throws Exception {
        cluster.api().add(service);
        cluster.api().add(slice(service.getMetadata().getName(), "IPv4", endpoints));
        awaitProgrammed();
    }

    private static void setEndpoints(String service, Endpoint... endpoints) throws Exception {
        EndpointSlice slice = api.resource(EndpointSlice.class).require("default", service + "-4");
        slice.setEndpoints(List.of(endpoints));
        api.resource(EndpointSlice.class).update(slice);
        awaitProgrammed();
    }

    /**
     * Waits until all earlier changes are in both kernels. Watches deliver in order, so that is the
     * case once a later Service and its endpoint are there. A sync that was already under way may
     * have taken these and missed the earlier changes, hence the second round.
     */
    private static void awaitProgrammed() {
        for (int round = 0; round < 2; round++) {
            String name = "marker" + ++markers;
            String endpoint = "10.250." + markers / 250 + "." + markers % 250;
            cluster.api()
                    .add(service(name, "10.96." + (200 + markers / 250) + "." + markers % 250));
            cluster.api().add(slice(name, "IPv4", ready(endpoint, "elsewhere")));
            for (TestHost node : List.of(node1, node3)) {
                eventually().until(() -> table(node).contains(endpoint + " . 8080"));
            }
        }
    }

    private static String table(TestHost node) throws InterruptedException {
        return node.namespace().run("nft", "list", "ruleset");
    }

    /** The servers that 40 connections reach. One of two is missed once in 5e11 runs. */
    private static Set<String> servers(TestHost from, String address) throws Exception {
        var servers = new TreeSet<String>();
        for (int i = 0; i < 40; i++) {
            servers.add(from.tcp(address, 80).server());
        }
        return servers;
    }

    private static void assertRefused(TestHost from, String address, int port) {
        assertThrows(ConnectException.class, () -> from.tcp(address, port));
    }

    private static void assertDropped(TestHost from, String address, int port) {
        assertThrows(SocketTimeoutException.class, () -> from.tcp(address, port, SHORT));
    }
}
