package io.trireme.node.network;

import static org.awaitility.Awaitility.await;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.networking.v1.ServiceCIDRBuilder;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.trireme.client.ApiClient;
import io.trireme.client.events.EventRecorder;
import io.trireme.client.informer.SharedInformers;
import io.trireme.client.testing.FakeApiServer;
import io.trireme.node.NodeContext;
import io.trireme.node.linux.Commands;

import org.awaitility.core.ConditionFactory;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Three dual-stack nodes in network namespaces, each with its pod network, and a fake API server.
 * Nodes 1 and 2 share a subnet. Node 3 and the outside machine are behind a router that knows no
 * pod range. Pods are connected by the real CNI plugins.
 */
public final class TestCluster implements AutoCloseable {
    private static final JsonMapper JSON = new JsonMapper();
    private static final Duration REPAIR_INTERVAL = Duration.ofHours(1);

    private final Path directory;
    private final FakeApiServer api = new FakeApiServer(InstantSource.system());
    private final EventLoopGroup eventLoops =
            new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final List<TestHost> hosts = new ArrayList<>();
    private final List<TestHost> nodes = new ArrayList<>();
    private final List<SharedInformers> informers = new ArrayList<>();
    private final List<PodNetwork> networks = new ArrayList<>();
    private final TestHost router;
    private final TestHost outside;

    public TestCluster(Path directory) throws Exception {
        this.directory = directory;
        router = host("router");
        router.sysctl("ipv4/ip_forward", 1);
        router.sysctl("ipv6/conf/all/forwarding", 1);
        for (int subnet = 1; subnet <= 3; subnet++) {
            router.namespace()
                    .ip(
                            """
                            link add lan%1$d up type bridge
                            address add 192.168.%1$d.254/24 dev lan%1$d
                            address add fd00:%1$d::254/64 dev lan%1$d\
                            """
                                    .formatted(subnet));
        }
        outside = machine("outside", 3, 9);
        api.add(
                new ServiceCIDRBuilder()
                        .withNewMetadata()
                        .withName("kubernetes")
                        .endMetadata()
                        .withNewSpec()
                        .withCidrs("10.96.0.0/16", "fd96::/112")
                        .endSpec()
                        .build());
        for (int i = 1; i <= 3; i++) {
            TestHost node = machine("node" + i, i == 3 ? 2 : 1, i);
            nodes.add(node);
            api.add(
                    nodeObject(
                            node.name(),
                            List.of("10.244." + i + ".0/24", "fd44:" + i + "::/64"),
                            node.ipv4(),
                            node.ipv6()));
        }
        for (TestHost node : nodes) {
            networks.add(openNetwork(node, REPAIR_INTERVAL));
        }
        for (TestHost node : nodes) {
            eventually()
                    .until(() -> Files.exists(cniConfig(node)) && Files.size(cniConfig(node)) > 0);
        }
    }

    public static ConditionFactory eventually() {
        return await().atMost(Duration.ofSeconds(60))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(50))
                .ignoreExceptionsInstanceOf(IOException.class);
    }

    public static Node nodeObject(String name, List<String> podRanges, String... addresses) {
        var status =
                new NodeBuilder()
                        .withNewMetadata()
                        .withName(name)
                        .endMetadata()
                        .withNewSpec()
                        .withPodCIDRs(podRanges)
                        .endSpec()
                        .withNewStatus();
        for (String address : addresses) {
            status.addNewAddress(address, "InternalIP");
        }
        return status.endStatus().build();
    }

    public FakeApiServer api() {
        return api;
    }

    /** Node 1, 2 or 3. */
    public TestHost node(int number) {
        return nodes.get(number - 1);
    }

    public TestHost outside() {
        return outside;
    }

    /** A context with informers of its own, as a newly started agent has. */
    public NodeContext context(TestHost node) {
        return context(node, node.name());
    }

    public NodeContext context(TestHost node, String nodeName) {
        var client = new ApiClient(api);
        var metrics = new MetricRegistry();
        var shared = new SharedInformers(client, new Random(), metrics);
        informers.add(shared);
        shared.start();
        return new NodeContext(
                nodeName,
                InetAddress.ofLiteral(node.ipv4()),
                client,
                shared,
                EventRecorder.NONE,
                eventLoops,
                InstantSource.system(),
                new Random(),
                metrics);
    }

    /** Connects a new pod as the container runtime would, by the node's CNI configuration. */
    public TestHost pod(String name, TestHost node, int... hostPorts) throws Exception {
        ObjectNode record =
                JSON.createObjectNode()
                        .put("containerId", name)
                        .put("networkName", CniConfig.NETWORK);
        var mappings = record.putObject("capabilityArgs").putArray("portMappings");
        for (int port : hostPorts) {
            mappings.addObject()
                    .put("HostPort", port)
                    .put("ContainerPort", TestHost.PORT)
                    .put("Protocol", "tcp");
        }
        TestHost pod = host(name);
        JsonNode list = JSON.readTree(cniConfig(node).toFile());
        JsonNode result = null;
        for (JsonNode plugin : list.get("plugins")) {
            var input = (ObjectNode) plugin.deepCopy();
            input.put("cniVersion", list.get("cniVersion").asString(""))
                    .put("name", list.get("name").asString(""));
            input.set("prevResult", result);
            input.set("runtimeConfig", record.get("capabilityArgs"));
            var argv =
                    List.of(
                            "env",
                            "CNI_COMMAND=ADD",
                            "CNI_CONTAINERID=" + name,
                            "CNI_NETNS=" + pod.namespace().path(),
                            "CNI_IFNAME=eth0",
                            "CNI_PATH=" + cniPlugins(),
                            cniPlugins().resolve(plugin.get("type").asString("")).toString());
            result = JSON.readTree(node.namespace().commands().run(argv, input.toString()));
        }
        Files.createDirectories(cniCache(node));
        Files.writeString(
                cniCache(node).resolve("trireme-" + name + "-eth0"),
                record.set("result", result).toString());
        pod.setAddresses(
                result.get("ips").findValuesAsString("address").stream()
                        .map(cidr -> cidr.substring(0, cidr.indexOf('/')))
                        .toList());
        return pod;
    }

    /** Sends an address from the outside machine to a node, as a load balancer's router does. */
    public void routeToNode(String address, TestHost node) throws InterruptedException {
        outside.namespace().ip("route add " + address + " via 192.168.3.254");
        router.namespace().ip("route add " + address + " via " + node.ipv4());
    }

    void restartNetwork(int number, Duration repairInterval) throws InterruptedException {
        networks.get(number - 1).close();
        networks.set(number - 1, openNetwork(node(number), repairInterval));
    }

    PodNetwork network(int number) {
        return networks.get(number - 1);
    }

    Path cniCache(TestHost node) {
        return directory.resolve(node.name()).resolve("results");
    }

    Path cniConfig(TestHost node) {
        return directory.resolve(node.name()).resolve("net.d").resolve(CniConfig.FILE_NAME);
    }

    @Override
    public void close() throws IOException {
        networks.forEach(PodNetwork::close);
        informers.forEach(SharedInformers::close);
        eventLoops.shutdownGracefully(0, 0, TimeUnit.SECONDS).awaitUninterruptibly();
        for (TestHost host : hosts) {
            host.close();
        }
    }

    private PodNetwork openNetwork(TestHost node, Duration repairInterval)
            throws InterruptedException {
        var config =
                new PodNetworkConfig(
                        cniConfig(node).getParent(),
                        directory.resolve(node.name()).resolve("ipam"),
                        cniCache(node));
        return PodNetwork.open(config, context(node), commands(node), repairInterval);
    }

    /** Gives WireGuard's programs a /run of the node's own, for the socket of wireguard-go. */
    Commands commands(TestHost node) {
        String script =
                """
                case $1 in wg | setsid | test)
                  exec unshare --mount sh -c 'mkdir -p "$0" && mount -n --bind "$0" /run && exec "$@"' "$0" "$@"
                esac
                exec "$@"
                """;
        return new Commands(
                List.of(
                        "nsenter",
                        "--net=" + node.namespace().path(),
                        "sh",
                        "-c",
                        script,
                        directory.resolve(node.name()).resolve("run").toString()));
    }

    /** All packets between machines pass it. */
    TestHost router() {
        return router;
    }

    private TestHost host(String name) throws Exception {
        hosts.add(new TestHost(name));
        return hosts.getLast();
    }

    /** The machine has routes to the other subnets, but no default route. */
    private TestHost machine(String name, int subnet, int number) throws Exception {
        TestHost machine = host(name);
        machine.setAddresses(
                List.of("192.168." + subnet + "." + number, "fd00:" + subnet + "::" + number));
        machine.namespace().connect("eth0", router.namespace(), name);
        router.namespace().ip("link set " + name + " master lan" + subnet);
        machine.namespace()
                .ip(
                        """
                        address add %1$s/24 dev eth0
                        address add %2$s/64 dev eth0
                        route add 192.168.0.0/16 via 192.168.%3$d.254
                        route add fd00::/16 via fd00:%3$d::254\
                        """
                                .formatted(machine.ipv4(), machine.ipv6(), subnet));
        return machine;
    }

    private static Path cniPlugins() {
        return Stream.of("/usr/lib/cni", "/opt/cni/bin")
                .map(Path::of)
                .filter(path -> Files.exists(path.resolve("bridge")))
                .findFirst()
                .orElseThrow(() -> new AssertionError("install containernetworking-plugins"));
    }
}
