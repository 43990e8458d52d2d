package io.trireme.node.policy;

import static io.trireme.node.kubelet.reference.FakeNode.parse;
import static io.trireme.node.network.TestCluster.eventually;
import static io.trireme.node.policy.TestPolicies.app;
import static io.trireme.node.policy.TestPolicies.pod;
import static io.trireme.node.policy.TestPolicies.policy;
import static io.trireme.node.policy.TestPolicies.slice;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.trireme.api.pod.PeerGroup;
import io.trireme.api.pod.TrafficPolicy;
import io.trireme.client.ApiClient;
import io.trireme.node.network.TestCluster;
import io.trireme.node.network.TestHost;
import io.trireme.node.proxy.ServiceProxy;
import io.trireme.node.proxy.TestProxy;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;

/**
 * Real traffic through the kernel's rules. The pods {@code a} and {@code b} share node 1's bridge,
 * {@code c} is behind a route, and {@code d} behind VXLAN. Policies are enforced on nodes 1 and 3.
 */
@Tag("root")
final class PolicyEnforcerIT {
    private static final String DNS = "10.96.0.10";
    private static final Duration NEVER = Duration.ofHours(1);

    private static Path directory;
    private static TestCluster cluster;
    private static ApiClient api;
    private static ServiceProxy proxy;
    private static PolicyEnforcer first;
    private static PolicyEnforcer third;
    private static TestHost a;
    private static TestHost b;
    private static TestHost c;
    private static TestHost d;

    private final List<HasMetadata> created = new ArrayList<>();

    /** A cell of the truth table. */
    private record Probe(TestHost from, TestHost to, String address, boolean udp, int port) {
        boolean succeeds() throws Exception {
            try {
                if (!udp) {
                    return from.tcp(address, port, TestHost.SHORT).server().equals(to.name());
                }
                try (DatagramSocket socket = from.namespace().call(DatagramSocket::new)) {
                    socket.connect(InetAddress.ofLiteral(address), port);
                    return TestHost.exchange(socket, TestHost.SHORT).server().equals(to.name());
                }
            } catch (IOException _) {
                return false;
            }
        }

        @Override
        public String toString() {
            return "%s>%s %s %s/%d"
                    .formatted(from.name(), to.name(), address, udp ? "udp" : "tcp", port);
        }
    }

    @BeforeAll
    static void startCluster(@TempDir Path temporary) throws Exception {
        directory = temporary;
        cluster = new TestCluster(directory);
        api = new ApiClient(cluster.api());
        a = startPod("a", 1);
        b = startPod("b", 1);
        c = startPod("c", 2);
        d = startPod("d", 3);
        cluster.api()
                .add(
                        parse(
                                Service.class,
                                """
                                {`metadata`:{`namespace`:`default`,`name`:`a`},
                                 `spec`:{`type`:`ClusterIP`,`clusterIP`:`10.96.1.1`,`clusterIPs`:[`10.96.1.1`],
                                 `ports`:[{`name`:`web`,`protocol`:`TCP`,`port`:80}]}}\
                                """));
        cluster.api()
                .add(
                        parse(
                                EndpointSlice.class,
                                """
                                {`metadata`:{`namespace`:`default`,`name`:`a`,`labels`:{`kubernetes.io/service-name`:`a`}},
                                 `addressType`:`IPv4`,`ports`:[{`name`:`web`,`protocol`:`TCP`,`port`:8080}],
                                 `endpoints`:[{`addresses`:[`%s`],`nodeName`:`node1`}]}\
                                """
                                        .formatted(a.ipv4())));
        proxy = TestProxy.open(cluster.context(cluster.node(1)), cluster.node(1));
        first = open(1, NEVER);
        third = open(3, NEVER);
        // A denied probe proves something only if it succeeds without a policy.
        awaitTable(_ -> true);
    }

    @AfterAll
    static void stopCluster() throws Exception {
        first.close();
        third.close();
        proxy.close();
        cluster.close();
    }

    @AfterEach
    void deletingThePoliciesDeletesTheTables() throws Exception {
        for (HasMetadata object : created) {
            delete(object);
        }
        for (int node : List.of(1, 3)) {
            eventually()
                    .until(() ->
                            !cluster.node(node)
                                    .namespace()
                                    .run("nft", "list", "tables")
                                    .contains("trireme-policy"));
        }
    }

    @Test
    void ingressAllowsTheUnionOfPolicies() throws Exception {
        create(policy("deny", app("a") + ",`policyTypes`:[`Ingress`]"));
        awaitTable(probe -> probe.to != a || probe.from == a || probe.from == cluster.node(1));

        create(
                policy(
                        "named",
                        app("a")
                                + ",`ingress`:[{`from`:[{%s},{%s}],`ports`:[{`port`:`web`}]}]"
                                        .formatted(app("b"), app("d"))),
                b,
                d);
        create(
                policy(
                        "range",
                        app("a")
                                + ",`ingress`:[{`from`:[{%s}],`ports`:[{`protocol`:`UDP`,`port`:9000,`endPort`:9100},{`protocol`:`SCTP`}]}]"
                                        .formatted(app("c"))),
                c);
        create(
                policy(
                        "blocks",
                        app("d")
                                + """
                                ,`ingress`:[{`from`:[{`ipBlock`:{`cidr`:`0.0.0.0/0`,`except`:[`%s/32`]}},
                                {`ipBlock`:{`cidr`:`::/0`,`except`:[`%s/128`]}}]}]\
                                """
                                        .formatted(b.ipv4(), b.ipv6())));
        awaitTable(probe -> {
            if (probe.to != a || probe.from == a || probe.from == cluster.node(1)) {
                return probe.to != d || probe.from != b;
            }
            return probe.from == c ? probe.port == 9090 : !probe.udp;
        });
    }

    @Test
    void egressAndIngressMustBothAllow() throws Exception {
        create(
                policy(
                        "named",
                        app("b")
                                + ",`policyTypes`:[`Egress`],`egress`:[{`ports`:[{`port`:`web`}]}]"),
                a,
                d);
        create(
                policy(
                        "peer",
                        app("a")
                                + ",`policyTypes`:[`Egress`],`egress`:[{`to`:[{"
                                + app("c")
                                + "},{`ipBlock`:{`cidr`:`192.168.3.0/24`}}]}]"),
                c);
        create(policy("deny", app("d") + ",`policyTypes`:[`Ingress`]"));

        awaitTable(probe -> {
            if (probe.to == cluster.node(1) || probe.from == probe.to) {
                return true;
            }
            if (probe.from == a) {
                return probe.to == c
                        || (probe.to == cluster.outside() && !probe.address.contains(":"));
            }
            return probe.from == b ? probe.to == a && !probe.udp : probe.to != d;
        });
    }

    @Test
    void dnsLeavesTheNodeOnlyIfAnEgressPolicyAllowsIt() throws Exception {
        TestHost node = cluster.node(1);
        node.namespace()
                .run(
                        "nft",
                        "add table ip failover; add chain ip failover c { type nat hook prerouting priority -90; };"
                                + " add rule ip failover c ip daddr %s udp dport { 53, 54 } dnat to %s:8080"
                                        .formatted(DNS, cluster.node(2).ipv4()));
        var otherPort = new Probe(a, cluster.node(2), DNS, true, 54);
        eventually().until(otherPort::succeeds);

        create(policy("deny", app("a") + ",`policyTypes`:[`Egress`]"));

        eventually().until(() -> !otherPort.succeeds() && Files.exists(marker(1)));
        var failover = new Probe(a, cluster.node(2), DNS, true, 53);
        assertFalse(failover.succeeds());
        first.close();
        first = open(1, NEVER);
        assertTrue(first.awaitPolicies(TestHost.LONG));
        assertFalse(first.mayResolveOutsideNames(InetAddress.ofLiteral(a.ipv4())));
        assertTrue(first.mayResolveOutsideNames(InetAddress.ofLiteral(b.ipv4())));

        create(policy("dns", app("a") + ",`egress`:[{`ports`:[{`protocol`:`UDP`,`port`:53}]}]"));

        eventually().until(failover::succeeds);
        assertTrue(first.mayResolveOutsideNames(InetAddress.ofLiteral(a.ipv4())));
    }

    @Test
    void flushStopsNewConnectionsUntilItIsRepairedWithoutThePeriodicCheck() throws Exception {
        var denied = new Probe(c, d, d.ipv4(), false, 8080);
        var allowed = new Probe(d, c, c.ipv4(), false, 8080);
        create(policy("deny", app("d")));
        eventually().until(() -> !denied.succeeds() && Files.exists(marker(3)));
        try (var kernel = cluster.node(3).monitor();
                Socket open = d.connect(c.ipv4(), 8080, TestHost.LONG)) {
            cluster.node(3).namespace().run("nft", "flush", "ruleset");

            assertFalse(denied.succeeds());
            assertEquals("c", TestHost.exchange(open, "").server());
            third.watch(kernel);
            eventually().until(allowed::succeeds);
            assertFalse(denied.succeeds());
        }
    }

    @Test
    void rulesOutliveTheAgentAndAFlush() throws Exception {
        var denied = new Probe(b, a, a.ipv4(), false, 8080);
        create(policy("deny", app("a")));
        eventually().until(() -> !denied.succeeds() && Files.exists(marker(1)));

        first.close();
        assertFalse(denied.succeeds());
        cluster.node(1).namespace().run("nft", "flush", "table", PolicyPlan.TABLE);
        eventually().until(denied::succeeds);
        first = open(1, Duration.ofMillis(100));
        eventually().until(() -> !denied.succeeds());
        cluster.node(1).namespace().run("nft", "delete", "table", PolicyPlan.TABLE);
        eventually().until(() -> !denied.succeeds());

        first.close();
        first = open(1, NEVER);
    }

    @Test
    void newPodStartsOnlyWithItsOwnRights() throws Exception {
        var policy = policy("old", "`podSelector`:{},`ingress`:[{`from`:[{" + app("old") + "}]}]");
        create(policy);
        TestHost fresh = cluster.pod("fresh", cluster.node(1));
        PeerGroup group = TrafficPolicy.of(policy).publishedGroups().getFirst();
        EndpointSlice stale = cluster.api().add(slice(group, "old", fresh.ipv4()));
        eventually()
                .until(() ->
                        cluster.node(1)
                                .namespace()
                                .run("nft", "list", "table", PolicyPlan.TABLE)
                                .contains(fresh.ipv4()));
        var toOpenPod = new Probe(fresh, c, c.ipv4(), false, 8080);
        assertFalse(toOpenPod.succeeds(), "an unknown address is closed");

        var woken = new AtomicBoolean();
        var object = pod("fresh", "node1", List.of());
        first.update(object, List.of(fresh.ipv4(), fresh.ipv6()), () -> woken.set(true));
        eventually().until(toOpenPod::succeeds);
        assertFalse(first.mayStart("fresh", false), "the address has the old pod's rights");
        woken.set(false);
        delete(stale);

        eventually().until(() -> woken.get() && first.mayStart("fresh", false));
        assertFalse(new Probe(c, fresh, fresh.ipv4(), false, 8080).succeeds());
        eventually().until(() -> !new Probe(fresh, a, a.ipv4(), false, 8080).succeeds());
        first.update(object, List.of(), () -> {});
    }

    @Test
    void podWithoutPoliciesStartsWithoutWaiting() throws Exception {
        var object = pod("free", "node3", List.of());
        third.update(object, List.of("10.244.3.99"), () -> {});
        eventually().until(() -> !Files.exists(marker(3)));

        assertTrue(third.mayStart("free", false));
        third.update(object, List.of(), () -> {});
    }

    private static TestHost startPod(String name, int node) throws Exception {
        TestHost host = cluster.pod(name, cluster.node(node));
        host.serveUdp(new InetSocketAddress(9090));
        cluster.api().add(pod(name, "node" + node, List.of(host.ipv4(), host.ipv6())));
        return host;
    }

    private static Path marker(int node) {
        return directory.resolve("marker" + node);
    }

    private static PolicyEnforcer open(int number, Duration checkInterval) {
        TestHost node = cluster.node(number);
        return PolicyEnforcer.open(
                marker(number),
                Optional.of(InetAddress.ofLiteral(DNS)),
                cluster.context(node),
                node.namespace().commands(),
                checkInterval);
    }

    /** Acts as the controller too: the members join each of the policy's groups. */
    private void create(NetworkPolicy policy, TestHost... members) {
        created.add(cluster.api().add(policy));
        for (PeerGroup group : TrafficPolicy.of(policy).publishedGroups()) {
            for (TestHost member : members) {
                if (!(group instanceof PeerGroup.Selected selected)
                        || selected.pods().matches(Map.of("app", member.name()))) {
                    created.add(cluster.api().add(slice(group, member.name(), member.ipv4())));
                    created.add(cluster.api().add(slice(group, member.name(), member.ipv6())));
                }
            }
        }
    }

    private static void delete(HasMetadata object) throws InterruptedException {
        if (object instanceof NetworkPolicy policy) {
            api.resource(NetworkPolicy.class).delete(policy);
        } else {
            api.resource(EndpointSlice.class).delete((EndpointSlice) object);
        }
    }

    private static List<Probe> probes() {
        var probes = new ArrayList<Probe>();
        List<TestHost> pods = List.of(a, b, c, d);
        for (TestHost from : pods) {
            for (TestHost to : pods) {
                for (String address :
                        from == to ? List.<String>of() : List.of(to.ipv4(), to.ipv6())) {
                    probes.add(new Probe(from, to, address, false, 8080));
                    probes.add(new Probe(from, to, address, true, 8080));
                    probes.add(new Probe(from, to, address, true, 9090));
                }
            }
        }
        for (TestHost from : List.of(a, b)) {
            probes.add(new Probe(from, a, "10.96.1.1", false, 80));
            for (TestHost to : List.of(cluster.node(1), cluster.outside())) {
                probes.add(new Probe(from, to, to.ipv4(), false, 8080));
                probes.add(new Probe(from, to, to.ipv6(), false, 8080));
            }
        }
        probes.add(new Probe(cluster.node(1), a, a.ipv4(), false, 8080));
        probes.add(new Probe(cluster.node(1), a, a.ipv6(), false, 8080));
        probes.add(new Probe(cluster.node(1), a, "10.96.1.1", false, 80));
        return probes;
    }

    /** Waits for one round in which exactly the allowed probes succeed. */
    private static void awaitTable(Predicate<Probe> allowed) {
        eventually().untilAsserted(() -> assertEquals(List.of(), wrongCells(allowed)));
    }

    private static List<String> wrongCells(Predicate<Probe> allowed) throws Exception {
        var results = new LinkedHashMap<Probe, Future<Boolean>>();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            probes().forEach(probe ->
                    results.put(probe, threads.submit((Callable<Boolean>) probe::succeeds)));
        }
        var wrong = new ArrayList<String>();
        for (var result : results.entrySet()) {
            boolean succeeded = result.getValue().get();
            if (succeeded != allowed.test(result.getKey())) {
                wrong.add(result.getKey() + (succeeded ? " is open" : " is closed"));
            }
        }
        return wrong;
    }
}
