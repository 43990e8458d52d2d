package io.trireme.node.loadbalancer;

import static io.trireme.node.loadbalancer.TestObjects.IPV4;
import static io.trireme.node.loadbalancer.TestObjects.IPV6;
import static io.trireme.node.loadbalancer.TestObjects.POOL;
import static io.trireme.node.network.TestCluster.eventually;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.Node;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.trireme.client.ApiClient;
import io.trireme.client.ObjectKey;
import io.trireme.client.PatchType;
import io.trireme.client.events.EventRecorder;
import io.trireme.client.informer.InformerOptions;
import io.trireme.client.informer.SharedInformers;
import io.trireme.client.testing.FakeApiServer;
import io.trireme.node.NodeContext;
import io.trireme.node.announce.TestLan;
import io.trireme.node.network.TestCluster;
import io.trireme.node.network.TestHost;
import io.trireme.node.proxy.ServiceProxy;
import io.trireme.node.proxy.TestProxy;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/**
 * Two nodes with the real service proxy, and a client, on a real bridge. Each node is itself an
 * endpoint of a Service with the policy Local, so a reply names the node that holds the address.
 */
@Tag("root")
final class ServiceAnnouncerIT {
    private static final List<String> ADDRESSES = List.of(IPV4, IPV6);
    private static final String STRANGERS = "192.168.7.101";
    private static final String OUTSIDE_THE_POOL = "192.168.7.110";

    private final FakeApiServer api = new FakeApiServer(InstantSource.system());
    private final EventLoopGroup eventLoops =
            new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final List<Agent> agents = new ArrayList<>();
    private TestLan lan;
    private TestHost client;

    private record Agent(
            TestHost host,
            SharedInformers informers,
            ServiceProxy proxy,
            ServiceAnnouncer announcer) {
        void stop() {
            announcer.close();
            proxy.close();
            informers.close();
        }
    }

    @BeforeEach
    void connect() throws Exception {
        lan = new TestLan();
        client = lan.add("client");
        client.namespace().ip("address add " + STRANGERS + "/24 dev eth0");
        api.add(TestObjects.service("Local", IPV4, IPV6, STRANGERS, OUTSIDE_THE_POOL));
    }

    @AfterEach
    void disconnect() throws IOException {
        agents.forEach(Agent::stop);
        eventLoops.shutdownGracefully(0, 0, TimeUnit.SECONDS).awaitUninterruptibly();
        lan.close();
    }

    /** One scenario, because every first election takes two seconds. */
    @Test
    void addressesSurviveAPartitionAnExclusionARestartAndAKillWithoutTheApi() throws Exception {
        Agent first = start(addNode("first"));
        awaitHeldBy(first);
        assertEquals(new TestHost.Reply(first.host(), client.ipv4()), client.tcp(IPV4, 80));
        assertOtherPortsAreClosed();
        restoreDeletedTable(first);

        Agent second = start(addNode("second"));
        lan.isolate(first.host());
        awaitHeldBy(second);
        lan.reconnect(first.host());
        for (String address : ADDRESSES) {
            eventually().until(() -> holders(address).equals(List.of(server(address))));
        }

        moveByExclusion(first, second);
        moveByExclusion(second, first);
        Agent restarted = restartWithoutBreakingConnections(first, second);

        agents.forEach(agent -> agent.informers().close());
        restarted.announcer().abandon();
        awaitHeldBy(second);
        client.namespace().ip("neighbor flush dev eth0");
        awaitServedBy(second);
        assertEquals(List.of(), holders(STRANGERS));
        assertEquals(List.of(), holders(OUTSIDE_THE_POOL));
    }

    private void restoreDeletedTable(Agent agent) throws InterruptedException {
        var node = agent.host().namespace();
        try (var kernel = agent.host().monitor()) {
            agent.announcer().watch(kernel);
            node.run("nft", "delete table " + ClosedPorts.TABLE);
            eventually().until(() -> node.run("nft", "list tables").contains(ClosedPorts.TABLE));
        }
        assertOtherPortsAreClosed();
    }

    private void moveByExclusion(Agent from, Agent to) throws InterruptedException {
        label(from.host().name(), "true");
        awaitHeldBy(to);
        eventually().until(() -> from.announcer().held().isEmpty());
        label(from.host().name(), null);
        eventually().until(() -> isIncluded(from));
    }

    private Agent restartWithoutBreakingConnections(Agent holder, Agent other) throws Exception {
        try (Socket ipv4 = client.connect(IPV4, 80, TestHost.LONG);
                Socket ipv6 = client.connect(IPV6, 80, TestHost.LONG)) {
            holder.stop();
            agents.remove(holder);
            client.namespace().ip("neighbor flush dev eth0");
            // Longer than a takeover.
            eventually()
                    .during(Duration.ofMillis(2600))
                    .until(() -> other.announcer().held().isEmpty());
            awaitServedBy(holder);
            assertOtherPortsAreClosed();

            Agent restarted = start(holder.host());
            awaitHeldBy(restarted);

            assertEquals(
                    List.of(), NodeDevices.read(holder.host().namespace().commands()).parked());
            assertEquals(holder.host().name(), TestHost.exchange(ipv4, "").server());
            assertEquals(holder.host().name(), TestHost.exchange(ipv6, "").server());
            return restarted;
        }
    }

    /** The node itself listens at the first port, and the second is the node port. */
    private void assertOtherPortsAreClosed() {
        for (String address : ADDRESSES) {
            assertThrows(ConnectException.class, () -> client.tcp(address, TestHost.PORT));
            assertThrows(ConnectException.class, () -> client.tcp(address, TestObjects.NODE_PORT));
        }
    }

    private void awaitHeldBy(Agent agent) {
        eventually().until(() -> agent.announcer().held().size() == ADDRESSES.size());
        awaitServedBy(agent);
    }

    private TestHost addNode(String name) throws Exception {
        TestHost host = lan.add(name);
        api.add(TestCluster.nodeObject(name, List.of(), host.ipv4(), host.ipv6()));
        api.add(TestObjects.slice(host.ipv4(), name, true));
        api.add(TestObjects.slice(host.ipv6(), name, true));
        return host;
    }

    private Agent start(TestHost host) {
        var apiClient = new ApiClient(api);
        var metrics = new MetricRegistry();
        var informers = new SharedInformers(apiClient, new Random(), metrics);
        informers.start();
        var context =
                new NodeContext(
                        host.name(),
                        InetAddress.ofLiteral(host.ipv4()),
                        apiClient,
                        informers,
                        EventRecorder.NONE,
                        eventLoops,
                        InstantSource.system(),
                        new Random(),
                        metrics);
        ServiceProxy proxy = TestProxy.open(context, host);
        var namespace =
                new ServiceAnnouncer.Host(host.namespace().commands(), TestLan.sockets(host));
        agents.add(
                new Agent(
                        host,
                        informers,
                        proxy,
                        ServiceAnnouncer.open(
                                context, namespace, () -> POOL, proxy::isForwarding)));
        return agents.getLast();
    }

    /** Sets the label that excludes a node, or removes it for null. */
    private void label(String node, String value) throws InterruptedException {
        var labels = new HashMap<String, String>();
        labels.put("node.kubernetes.io/exclude-from-external-load-balancers", value);
        Node _ =
                new ApiClient(api)
                        .resource(Node.class)
                        .patch(
                                ObjectKey.clusterScoped(node),
                                PatchType.MERGE,
                                Map.of("metadata", Map.of("labels", labels)));
    }

    private static boolean isIncluded(Agent agent) {
        var own = InformerOptions.fields("metadata.name=" + agent.host().name());
        return agent.informers().informer(Node.class, own).list().stream()
                .allMatch(node -> node.getMetadata().getLabels().isEmpty());
    }

    private List<String> holders(String address) {
        return agents.stream()
                .filter(agent -> agent.announcer().held().contains(InetAddress.ofLiteral(address)))
                .map(agent -> agent.host().name())
                .toList();
    }

    private String server(String address) throws Exception {
        return client.tcp(address, 80, TestHost.SHORT).server();
    }

    private void awaitServedBy(Agent agent) {
        for (String address : ADDRESSES) {
            eventually().untilAsserted(() -> assertEquals(agent.host().name(), server(address)));
        }
    }
}
