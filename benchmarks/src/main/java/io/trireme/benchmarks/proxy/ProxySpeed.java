package io.trireme.benchmarks.proxy;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.trireme.benchmarks.Machine;
import io.trireme.benchmarks.load.Arguments;
import io.trireme.benchmarks.load.BadArgumentException;
import io.trireme.benchmarks.load.Percentiles;
import io.trireme.chaostests.cluster.RunningCluster;
import io.trireme.client.ApiClient;
import io.trireme.client.events.EventRecorder;
import io.trireme.client.http.HttpTransport;
import io.trireme.client.http.HttpTransportConfig;
import io.trireme.client.informer.SharedInformers;
import io.trireme.client.testing.FakeApiServer;
import io.trireme.node.NodeContext;
import io.trireme.node.linux.Commands;
import io.trireme.node.linux.Links;
import io.trireme.node.proxy.ProxyConfig;
import io.trireme.node.proxy.ProxyPorts;
import io.trireme.node.proxy.ServiceProxy;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ExecutionException;

/**
 * The time from an acknowledged EndpointSlice update to the first connection that reaches a new
 * endpoint, among {@code services=} (5,000) Services. {@code kube-proxy=FILE} measures that program
 * afterwards, with the same API server and Services. {@code api=memory} uses a fake API server in
 * this process, and so measures the proxy alone.
 */
public final class ProxySpeed {
    private static final double GOAL_MILLIS = 100;
    private static final Duration PAUSE = Duration.ofMillis(50);
    private static final String NODE = "benchmark";
    private static final String NODE_ADDRESS = "192.0.2.1";
    private static final String POD_RANGE = "10.111.0.0/24";

    private final ProbedServices services;
    private final int count;

    private ProxySpeed(ProbedServices services, int count) {
        this.services = services;
        this.count = count;
    }

    public static void main(String[] arguments)
            throws IOException, InterruptedException, ExecutionException {
        var given =
                Arguments.parse(
                        arguments,
                        Map.of(
                                "services",
                                "5000",
                                "changes",
                                "200",
                                "api",
                                "server",
                                "kube-proxy",
                                "",
                                "kube-proxy-changes",
                                "20"));
        if (given.count("services") > ProbedServices.COUNT_MAX) {
            throw new BadArgumentException("services must be at most " + ProbedServices.COUNT_MAX);
        }
        String api = given.values().get("api");
        if (!api.equals("server")
                && !(api.equals("memory") && given.values().get("kube-proxy").isEmpty())) {
            throw new BadArgumentException("api must be server, or memory without kube-proxy");
        }
        var commands = new Commands();
        prepareNamespace(commands);
        System.out.println(
                "Machine: " + Machine.describe() + "; " + commands.run("nft", "--version"));
        boolean met;
        if (api.equals("memory")) {
            met =
                    run(
                            given,
                            new ApiClient(new FakeApiServer(InstantSource.system())),
                            Optional.empty());
        } else {
            try (var cluster = RunningCluster.up(1, 0);
                    var transport =
                            new HttpTransport(
                                    HttpTransportConfig.of(
                                            List.of(cluster.apiAddress("server-1")),
                                            cluster.adminTls()))) {
                met = run(given, new ApiClient(transport), Optional.of(cluster));
            }
        }
        System.out.printf(
                "%nGoal, Trireme's p99 below %.0f ms: %s%n", GOAL_MILLIS, met ? "met" : "missed");
        System.exit(met ? 0 : 1);
    }

    private static boolean run(Arguments given, ApiClient client, Optional<RunningCluster> cluster)
            throws IOException, InterruptedException, ExecutionException {
        try (var services = new ProbedServices(client)) {
            client.resource(Node.class).create(node());
            services.create(given.count("services"));
            var speed = new ProxySpeed(services, given.count("services"));
            System.out.println(
                    "| proxy | start to first connection | changes | p50, p99, max | load |");
            System.out.println("|---|---|---|---|---|");
            boolean met = speed.trireme(client, given.count("changes")).p99() < GOAL_MILLIS;
            String kubeProxy = given.values().get("kube-proxy");
            if (!kubeProxy.isEmpty()) {
                new Commands().run("nft", "flush", "ruleset");
                speed.kubeProxy(
                        kubeProxy, cluster.orElseThrow(), given.count("kube-proxy-changes"));
            }
            return met;
        }
    }

    private static void prepareNamespace(Commands commands) throws InterruptedException {
        if (Links.read(commands).all().stream().anyMatch(Links.Link::up)) {
            throw new IllegalStateException(
                    "this needs a new network namespace; use benchmarks/run proxy");
        }
        commands.run(
                List.of("ip", "-batch", "-"),
                """
                link set lo up
                link add node0 up type bridge
                address add %s/24 dev node0
                route add %s dev node0
                route add local %s dev lo
                """
                        .formatted(
                                NODE_ADDRESS,
                                ProbedServices.SERVICE_RANGE,
                                ProbedServices.ENDPOINT_RANGE));
    }

    private static Node node() {
        return new NodeBuilder()
                .withNewMetadata()
                .withName(NODE)
                .endMetadata()
                .withNewSpec()
                .withPodCIDR(POD_RANGE)
                .endSpec()
                .withNewStatus()
                .addNewAddress(NODE_ADDRESS, "InternalIP")
                .endStatus()
                .build();
    }

    private Percentiles trireme(ApiClient client, int changes)
            throws IOException, InterruptedException {
        var metrics = new MetricRegistry();
        try (var eventLoops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
                var informers = new SharedInformers(client, new Random(), metrics)) {
            informers.start();
            var context =
                    new NodeContext(
                            NODE,
                            InetAddress.ofLiteral(NODE_ADDRESS),
                            client,
                            informers,
                            EventRecorder.NONE,
                            eventLoops,
                            InstantSource.system(),
                            new Random(),
                            metrics);
            var dns = InetAddress.ofLiteral("10.96.0.10");
            var config = new ProxyConfig(ProxyPorts.NONE, Set.of(), dns, false, true);
            try (var _ = ServiceProxy.open(context, config)) {
                return measure("Trireme", changes);
            }
        }
    }

    /** Without its rate limit of one sync a second, and without its settings of the machine. */
    private void kubeProxy(String program, RunningCluster cluster, int changes)
            throws IOException, InterruptedException {
        Path config =
                Files.writeString(
                        cluster.folder().resolve("kube-proxy.yaml"),
                        """
                        apiVersion: kubeproxy.config.k8s.io/v1alpha1
                        kind: KubeProxyConfiguration
                        clientConnection: {kubeconfig: "%s"}
                        hostnameOverride: %s
                        mode: nftables
                        nftables: {minSyncPeriod: 1ms}
                        detectLocalMode: NodeCIDR
                        oomScoreAdj: 0
                        conntrack: {maxPerCore: 0, min: 0, tcpEstablishedTimeout: 0s, tcpCloseWaitTimeout: 0s}
                        """
                                .formatted(cluster.kubeconfig(), NODE));
        Process process =
                new ProcessBuilder(program, "--config", config.toString()).inheritIO().start();
        try {
            measure("kube-proxy", changes);
        } finally {
            process.descendants().forEach(ProcessHandle::destroy);
            process.destroy();
            process.waitFor();
        }
    }

    /**
     * A tenth more changes come first as a warm-up. Services get two and three endpoints in turn.
     */
    private Percentiles measure(String proxy, int changes)
            throws IOException, InterruptedException {
        double startMillis = services.millisUntilReached(count - 1);
        var random = new Random(1);
        var millis = new ArrayList<Double>();
        for (int i = -Math.ceilDiv(changes, 10); i < changes; i++) {
            Thread.sleep(PAUSE);
            double took = services.change(random.nextInt(count), 2 + (i & 1));
            if (i >= 0) {
                millis.add(took);
            }
        }
        Percentiles result = Percentiles.of(millis, Double::doubleValue);
        System.out.printf(
                Locale.ROOT,
                "| %s | %.1f s | %d | %s | %s |%n",
                proxy,
                startMillis / 1000,
                changes,
                result,
                Machine.load());
        return result;
    }
}
