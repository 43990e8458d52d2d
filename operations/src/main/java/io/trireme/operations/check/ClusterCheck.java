package io.trireme.operations.check;

import static java.util.stream.Collectors.toMap;
import static java.util.stream.Collectors.toSet;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiClientException;
import io.trireme.client.ApiTransport;
import io.trireme.client.ApiUnreachableException;
import io.trireme.client.ListOptions;
import io.trireme.client.http.HttpTransport;
import io.trireme.config.admin.Endpoint;
import io.trireme.config.admin.EndpointTransport;
import io.trireme.config.admin.RejectedException;
import io.trireme.controllers.workload.NodeStates;
import io.trireme.node.agent.AgentConfig;
import io.trireme.node.cri.GrpcContainerRuntime;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import javax.net.ssl.SSLContext;

/** One run of {@code trireme check}. */
public final class ClusterCheck {
    public static final Duration TIMEOUT_DEFAULT = Duration.ofMinutes(1);

    private final String name;
    private final Timeouts timeouts;
    private final Consumer<String> progress;
    private final boolean usesPeer;

    /** The checks between servers and the pods of the nodes whose own network works. */
    private interface ServerProbes {
        void run(List<NodeCheck> working) throws InterruptedException;
    }

    /**
     * @param timeout for the checks of one node
     */
    public ClusterCheck(Duration timeout, RandomGenerator random, Consumer<String> progress) {
        this(
                "trireme-check-%08x".formatted(random.nextInt()),
                new Timeouts(timeout),
                progress,
                true);
    }

    private ClusterCheck(
            String name, Timeouts timeouts, Consumer<String> progress, boolean usesPeer) {
        this.name = name;
        this.timeouts = timeouts;
        this.progress = progress;
        this.usesPeer = usesPeer;
    }

    /** A check that starts no pods on nodes other than those that it checks. */
    public ClusterCheck withoutPeer() {
        return new ClusterCheck(name, timeouts, progress, false);
    }

    /**
     * Checks nodes as an administrator.
     *
     * @param servers those that are to call the pods; empty to skip the checks between pods and
     *     servers
     * @param names empty for all nodes that run containers
     */
    public CheckReport asAdmin(Endpoint admin, List<Endpoint> servers, List<String> names)
            throws IOException, InterruptedException {
        try (var transport = transport(admin)) {
            var api = new ApiClient(transport);
            List<Node> real = realNodes(api);
            List<Lease> leases =
                    usesPeer
                            ? api.resource(Lease.class)
                                    .extract("kube-node-lease", ListOptions.ALL, Optional::of)
                            : List.of();
            return run(
                    api,
                    new NamespacePods(
                            api, new PodExec(admin), name, timeouts, NamespacePods.Level.baseline),
                    NodeSelection.of(real, names, NodeSelection.byLastHeartbeat(leases)),
                    working -> {
                        if (!servers.isEmpty()) {
                            Parallel.run(
                                    List.of(
                                            () -> probeApiServers(working),
                                            () -> probeFrom(servers, working, real)));
                        }
                    });
        } catch (ApiClientException | ApiUnreachableException e) {
            throw requestFailed(e);
        }
    }

    /**
     * Moves a new volume of a class between nodes.
     *
     * @param names the nodes to visit; empty for two that the scheduler chooses
     */
    public StorageReport ofStorageClass(Endpoint admin, List<String> names, String storageClass)
            throws IOException, InterruptedException {
        try (var transport = transport(admin)) {
            var api = new ApiClient(transport);
            var pods =
                    new NamespacePods(
                            api, new PodExec(admin), name, timeouts, NamespacePods.Level.baseline);
            var check = new StorageClassCheck(api, pods, storageClass, progress);
            List<String> route = NodeSelection.route(realNodes(api), names);
            check.requireClass();
            try (var cleanup = new Cleanup(pods, progress)) {
                cleanup.prepare();
                return check.run(route);
            }
        } catch (ApiClientException | ApiUnreachableException e) {
            throw requestFailed(e);
        }
    }

    /** Finds what the hosts of these nodes, or of all, lack for a storage engine. */
    public StorageReport ofStorageHosts(Endpoint admin, List<String> names, StorageEngine engine)
            throws IOException, InterruptedException {
        try (var transport = transport(admin)) {
            var api = new ApiClient(transport);
            var pods =
                    new NamespacePods(
                            api,
                            new PodExec(admin),
                            name,
                            timeouts,
                            NamespacePods.Level.privileged);
            List<Node> nodes = NodeSelection.of(realNodes(api), names, List.of()).checked();
            progress.accept("Inspecting each host with a privileged pod.");
            try (var cleanup = new Cleanup(pods, progress)) {
                cleanup.prepare();
                return new StorageHostCheck(pods, engine).run(nodes);
            }
        } catch (ApiClientException | ApiUnreachableException e) {
            throw requestFailed(e);
        }
    }

    private static List<Node> realNodes(ApiClient api) throws InterruptedException {
        return api.resource(Node.class)
                .extract(
                        "",
                        ListOptions.labels("!trireme.io/hollow"),
                        node -> {
                            // These are most of a Node's size, and no check reads them.
                            node.getMetadata().setManagedFields(List.of());
                            Optional.ofNullable(node.getStatus())
                                    .ifPresent(status -> status.setImages(List.of()));
                            return Optional.of(node);
                        });
    }

    /** Checks this machine's node with its own certificate. */
    public CheckReport asNode(AgentConfig agent, List<URI> servers, SSLContext tls)
            throws IOException, InterruptedException {
        Path manifests =
                agent.kubelet()
                        .policy()
                        .manifestDirectory()
                        .orElseThrow(() ->
                                new RejectedException(
                                        "this worker runs no static pods; run this command on a server"));
        progress.accept(
                "A worker can run only some checks. For all, run on a server: trireme check --node "
                        + agent.nodeName());
        var eventLoops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        try (var transport = transport(Endpoint.of(servers, tls));
                var runtime =
                        GrpcContainerRuntime.open(agent.kubelet().runtimeSocket(), eventLoops)) {
            var api = new ApiClient(transport);
            Node node = api.resource(Node.class).require("", agent.nodeName());
            return run(
                    api,
                    new ManifestPods(manifests, runtime, name, timeouts),
                    new NodeSelection(List.of(node), Optional.empty()),
                    ClusterCheck::probeApiServers);
        } catch (ApiClientException | ApiUnreachableException e) {
            throw requestFailed(e);
        } finally {
            var _ = eventLoops.shutdownGracefully();
        }
    }

    private CheckReport run(
            ApiClient api, CheckPods pods, NodeSelection nodes, ServerProbes servers)
            throws IOException, InterruptedException {
        List<NodeCheck> all =
                Stream.concat(nodes.checked().stream(), nodes.peer().stream())
                        .map(node -> new NodeCheck(node, api, pods, timeouts))
                        .toList();
        List<NodeCheck> checked = all.subList(0, nodes.checked().size());
        progress.accept(
                "Checking %s with test pods."
                        .formatted(
                                checked.size() == 1
                                        ? "node " + checked.getFirst().name()
                                        : checked.size() + " nodes"));
        try (var cleanup = new Cleanup(pods, progress)) {
            cleanup.prepare();
            Parallel.forEach(all.size(), index -> all.get(index).runLocal(index));
            List<NodeCheck> working =
                    all.stream().filter(node -> node.findings().passed(Check.POD_TO_POD)).toList();
            Parallel.run(List.of(() -> probeRing(working), () -> servers.run(working)));
            Parallel.forEach(checked.size(), index -> checked.get(index).readConditions());
        }
        return CheckReport.of(
                checked.stream().map(node -> node.findings().report(node.name())).toList());
    }

    private static void probeApiServers(List<NodeCheck> working) throws InterruptedException {
        var nodes = working.stream().filter(node -> node.findings().passed(Check.API)).toList();
        Parallel.forEach(nodes.size(), index -> nodes.get(index).probeApiServers());
    }

    private void probeFrom(List<Endpoint> servers, List<NodeCheck> working, List<Node> all)
            throws InterruptedException {
        var pods = working.stream().collect(toMap(NodeCheck::name, NodeCheck::serverPod));
        var ready =
                all.stream()
                        .filter(NodeStates::ready)
                        .map(node -> node.getMetadata().getName())
                        .collect(toSet());
        Parallel.forEach(
                servers.size(),
                index -> {
                    try (var transport = transport(servers.get(index))) {
                        var results =
                                new ServerCalls(new ApiClient(transport), timeouts)
                                        .probe(pods, ready);
                        working.stream()
                                .filter(node -> results.containsKey(node.name()))
                                .forEach(node ->
                                        node.findings()
                                                .add(
                                                        Check.SERVER_TO_POD,
                                                        results.get(node.name())));
                    }
                });
    }

    /**
     * Each node probes the next, so each has two links and the work grows only with their number.
     */
    private static void probeRing(List<NodeCheck> ring) throws InterruptedException {
        if (ring.size() < 2) {
            return;
        }
        var results = new ConcurrentHashMap<Integer, Map<Check, Optional<String>>>();
        Parallel.forEach(ring.size(), i -> results.put(i, ring.get(i).probe(next(ring, i))));
        for (Check check : List.of(Check.CROSS_NODE, Check.MTU)) {
            var links =
                    IntStream.range(0, ring.size())
                            .filter(i -> results.get(i).containsKey(check))
                            .mapToObj(i ->
                                    new Link(
                                            ring.get(i).name(),
                                            next(ring, i).name(),
                                            results.get(i).get(check)))
                            .toList();
            Map<String, Optional<String>> byNode = Link.byNode(links);
            ring.stream()
                    .filter(node -> byNode.containsKey(node.name()))
                    .forEach(node -> node.findings().add(check, byNode.get(node.name())));
        }
        for (int i = 0; i < ring.size(); i++) {
            Optional<String> failure =
                    results.get(i).getOrDefault(Check.NODE_PORT, Optional.empty());
            if (failure.isPresent()) {
                next(ring, i)
                        .findings()
                        .fail(Check.NODE_PORT, "from " + ring.get(i).name() + ": " + failure.get());
            }
        }
    }

    private static NodeCheck next(List<NodeCheck> ring, int index) {
        return ring.get((index + 1) % ring.size());
    }

    private ApiTransport transport(Endpoint endpoint) {
        return new EndpointTransport(
                endpoint,
                config ->
                        new HttpTransport(
                                config.withLimits(
                                        timeouts.retries(), timeouts.call(), timeouts.call())));
    }

    private static IOException requestFailed(RuntimeException cause) {
        return new IOException(
                "a request to the cluster failed: " + cause.getMessage() + "; see `trireme status`",
                cause);
    }
}
