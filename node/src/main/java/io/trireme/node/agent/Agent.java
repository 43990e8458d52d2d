package io.trireme.node.agent;

import io.fabric8.kubernetes.api.model.Pod;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.trireme.api.names.NodeLabels;
import io.trireme.apiserver.http.ServerStartException;
import io.trireme.apiserver.metrics.SummingRegistry;
import io.trireme.client.ApiClient;
import io.trireme.client.events.ApiEventRecorder;
import io.trireme.client.informer.SharedInformers;
import io.trireme.common.loop.BackgroundLoop;
import io.trireme.node.AgentWatch;
import io.trireme.node.NodeContext;
import io.trireme.node.cri.ContainerRuntime;
import io.trireme.node.cri.GrpcContainerRuntime;
import io.trireme.node.cri.RuntimeMetrics;
import io.trireme.node.dns.ClusterDns;
import io.trireme.node.dns.ClusterDnsConfig;
import io.trireme.node.kubelet.KubeletConfig;
import io.trireme.node.kubelet.cgroup.PodCgroups;
import io.trireme.node.kubelet.image.ImageFetcher;
import io.trireme.node.kubelet.logs.LogRotator;
import io.trireme.node.kubelet.pod.PodFootprint;
import io.trireme.node.kubelet.server.KubeletReports;
import io.trireme.node.kubelet.server.KubeletServer;
import io.trireme.node.kubelet.server.KubeletServerConfig;
import io.trireme.node.kubelet.server.LocalHealthPort;
import io.trireme.node.kubelet.status.Machine;
import io.trireme.node.kubelet.status.NetworkHealth;
import io.trireme.node.kubelet.volume.LocalVolumeDirectories;
import io.trireme.node.kubelet.volumecopy.VolumeWorker;
import io.trireme.node.kubelet.wiring.Kubelet;
import io.trireme.node.lease.LeaseExtension;
import io.trireme.node.lease.LeaseGuard;
import io.trireme.node.lease.LeaseHolder;
import io.trireme.node.linux.Commands;
import io.trireme.node.linux.KernelMonitor;
import io.trireme.node.linux.Overcommit;
import io.trireme.node.linux.SocketNamespace;
import io.trireme.node.liveness.ApiServerLiveness;
import io.trireme.node.liveness.PeerLiveness;
import io.trireme.node.loadbalancer.ServiceAnnouncer;
import io.trireme.node.network.CniConfig;
import io.trireme.node.network.DnsGate;
import io.trireme.node.network.MetadataGuard;
import io.trireme.node.network.NetworkGate;
import io.trireme.node.network.PodNetwork;
import io.trireme.node.network.PodNetworkConfig;
import io.trireme.node.network.PodRangeGate;
import io.trireme.node.network.SourceGuard;
import io.trireme.node.offline.OfflineStart;
import io.trireme.node.policy.PolicyEnforcer;
import io.trireme.node.proxy.ProxyConfig;
import io.trireme.node.proxy.ServiceProxy;
import io.trireme.node.task.Deadline;
import io.trireme.node.task.HealthTracker;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * One node's agent, wired by hand. {@link #close} stops the parts in reverse order and leaves
 * containers, routes and Service rules in place.
 */
public final class Agent implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Agent.class);

    /** With a single loop, a busy exec stream would delay CRI calls, probes and DNS. */
    private static final int EVENT_LOOPS = 2;

    private final AgentConfig config;
    private final Deque<AutoCloseable> parts = new ConcurrentLinkedDeque<>();
    private final BlockingQueue<RestartingAgent.Cause> restartCauses = new LinkedBlockingQueue<>();
    private final List<HealthTracker> networkParts = new ArrayList<>();
    private final List<Consumer<Set<String>>> suspectListeners = new ArrayList<>();
    private Optional<ClusterDns> dnsServer = Optional.empty();
    private TrustFollower trust;
    private DataDirectory directory;
    private ClusterConnection cluster;
    private NodeContext node;
    private KernelMonitor kernel;
    private OfflineStart offline;
    private LeaseExtension leaseGuard = LeaseExtension.NONE;
    private Optional<Supplier<List<Pod>>> kubeletPods = Optional.empty();

    private Agent(AgentConfig config) {
        this.config = config;
    }

    /**
     * Joins the cluster if the node has not yet, and starts the enabled parts.
     *
     * @param random safe for all threads
     * @throws AgentConfigException if the configuration, the token or the data directory is wrong
     * @throws IOException if the join times out, or a file or port cannot be used
     */
    public static Agent open(AgentConfig config, InstantSource clock, RandomGenerator random)
            throws IOException, InterruptedException {
        var agent = new Agent(config);
        try {
            agent.connect(clock, random);
            agent.startParts();
            return agent;
        } catch (IOException | InterruptedException | RuntimeException e) {
            agent.close();
            throw e;
        }
    }

    /** The node's API client and the other services that the parts share. */
    public NodeContext context() {
        return node;
    }

    private void connect(InstantSource clock, RandomGenerator random)
            throws IOException, InterruptedException {
        directory = add(DataDirectory.open(config.dataDirectory()));
        Consumer<String> historyChanged =
                message -> restartCauses.add(new RestartingAgent.Cause("HistoryChanged", message));
        cluster = add(ClusterConnection.open(config, directory, clock, random, historyChanged));
        offline =
                add(
                        OfflineStart.open(
                                directory.path("saved-state"),
                                config.savedState(),
                                config.nodeName(),
                                clock,
                                guardedClient()));
        ApiClient client = offline.client();
        var metrics = new SummingRegistry();
        cluster.rotation().register(metrics);
        var eventLoops =
                new MultiThreadIoEventLoopGroup(
                        EVENT_LOOPS,
                        new DefaultThreadFactory("agent-io", true),
                        NioIoHandler.newFactory());
        add(() -> eventLoops.shutdownGracefully(0, 2, TimeUnit.SECONDS).await());
        var events =
                add(ApiEventRecorder.open(client, "kubelet", config.nodeName(), clock, metrics));
        var informers =
                add(new SharedInformers(client.through(PeerViewTransport::new), random, metrics));
        informers.drop(Pod.class, PodFootprint::trim);
        informers.start();
        cluster.servers().follow(AgentWatch.API_SERVERS.informer(informers, config.nodeName()));
        node =
                new NodeContext(
                        config.nodeName(),
                        config.nodeAddresses(),
                        client,
                        informers,
                        events,
                        eventLoops,
                        clock,
                        random,
                        metrics);
        trust = add(TrustFollower.start(node, cluster.trust(), cluster.rotation()));
    }

    /** Without a kubelet, the Lease belongs to another program. */
    private ApiClient guardedClient() throws IOException {
        if (!config.runs(AgentConfig.Part.KUBELET)) {
            return cluster.client();
        }
        var guard =
                add(
                        new LeaseGuard(
                                cluster.client(),
                                config.nodeName(),
                                LeaseHolder.ofThisMachine(config.nodeAddress().getHostAddress()),
                                message ->
                                        restartCauses.add(
                                                new RestartingAgent.Cause(
                                                        "DuplicateNode", message))));
        guard.start();
        leaseGuard = guard;
        return guard.client();
    }

    private void startParts() throws IOException, InterruptedException {
        InetAddress clusterDns = clusterDns();
        kernel = add(new KernelMonitor(SocketNamespace.OF_THIS_PROCESS));
        guardMetadata();
        var networkConfig =
                new PodNetworkConfig(
                        config.cniConfigDirectory(), config.dataDirectory().resolve("ipam"));
        if (config.runs(AgentConfig.Part.NETWORK)) {
            var network = add(PodNetwork.open(networkConfig, node));
            network.watch(kernel);
            networkParts.add(network.health());
        }
        if (config.runs(AgentConfig.Part.PROXY)) {
            var proxy = add(ServiceProxy.open(node, proxyConfig(clusterDns)));
            proxy.watch(kernel);
            networkParts.add(proxy.health());
            suspectListeners.add(proxy::avoidNodes);
            add(ApiServerLiveness.open(node, cluster.trust()::cas, proxy::avoidApiServers));
            if (config.runs(AgentConfig.Part.LOAD_BALANCER)) {
                add(ServiceAnnouncer.open(node, proxy::isForwarding)).watch(kernel);
            }
        }
        PolicyGates gates = startNetworkPolicy(clusterDns, networkConfig);
        if (config.runs(AgentConfig.Part.DNS)) {
            var dns = config.dns();
            var server =
                    add(
                            ClusterDns.open(
                                    new ClusterDnsConfig(
                                            clusterDns, dns.domain(), dns.resolvConf()),
                                    node,
                                    gates.dns()));
            server.watch(kernel);
            networkParts.add(server.health());
            suspectListeners.add(server::avoidNodes);
            dnsServer = Optional.of(server);
        }
        if (config.runs(AgentConfig.Part.PEER_LIVENESS)) {
            startPeerLiveness();
        }
        if (config.runs(AgentConfig.Part.KUBELET)) {
            Path ipam = networkConfig.ipamDirectory();
            startKubelet(clusterDns, PodRangeGate.open(gates.pods(), ipam, node));
        }
        offline.follow(node.informers(), kubeletPods);

        log.atInfo()
                .addKeyValue("node", config.nodeName())
                .addKeyValue("address", config.nodeAddress().getHostAddress())
                .addKeyValue("clusterDns", clusterDns.getHostAddress())
                .addKeyValue("disabled", new TreeSet<>(config.disabled()))
                .log("agent started");
    }

    private ProxyConfig proxyConfig(InetAddress clusterDns) {
        var agentPorts = new TreeSet<>(PodNetwork.TUNNEL_PORTS);
        agentPorts.addAll(
                List.of(
                        config.kubelet().port(),
                        config.proxyPorts().health(),
                        ClusterDns.PEER_PORT));
        return new ProxyConfig(
                config.proxyPorts(),
                agentPorts,
                clusterDns,
                config.runs(AgentConfig.Part.DNS),
                config.runs(AgentConfig.Part.NETWORK));
    }

    private void guardMetadata() throws IOException, InterruptedException {
        Path marker = config.dataDirectory().resolve("metadata-denied");
        if (config.podMetadataAccess()) {
            MetadataGuard.disable(marker, new Commands());
        } else {
            add(MetadataGuard.open(marker, new Commands())).watch(kernel);
        }
    }

    private void startPeerLiveness() throws IOException {
        Consumer<Set<String>> avoid = nodes -> suspectListeners.forEach(part -> part.accept(nodes));
        var liveness = add(PeerLiveness.open(node, ClusterDns.PEER_PORT, avoid));
        dnsServer.ifPresentOrElse(dns -> dns.onPeerDatagram(liveness::receive), liveness::listen);
    }

    private record PolicyGates(NetworkGate pods, DnsGate dns) {}

    private PolicyGates startNetworkPolicy(InetAddress clusterDns, PodNetworkConfig network)
            throws IOException, InterruptedException {
        Path marker = config.dataDirectory().resolve("network-policy");
        Path sourcesMarker = config.dataDirectory().resolve("sources-bound");
        if (!config.runs(AgentConfig.Part.NETWORK_POLICY)) {
            PolicyEnforcer.disable(marker);
            SourceGuard.disable(sourcesMarker, new Commands());
            return new PolicyGates(NetworkGate.OPEN, DnsGate.OPEN);
        }
        var builtInDns = Optional.of(clusterDns).filter(_ -> config.runs(AgentConfig.Part.DNS));
        var enforcer = add(PolicyEnforcer.open(marker, builtInDns, node));
        enforcer.watch(kernel);
        var sources = add(SourceGuard.open(enforcer, network, sourcesMarker, new Commands()));
        sources.watch(kernel);
        return new PolicyGates(sources, enforcer);
    }

    private void startKubelet(InetAddress clusterDns, NetworkGate gate)
            throws IOException, InterruptedException {
        AgentConfig.KubeletSettings settings = config.kubelet();
        var runtime =
                add(
                        GrpcContainerRuntime.open(
                                settings.runtimeSocket(),
                                node.eventLoops(),
                                new RuntimeMetrics(node.metrics())));
        var kubeletConfig =
                new KubeletConfig(
                        Files.createDirectories(config.dataDirectory().resolve("kubelet")),
                        settings.podLogsDirectory(),
                        Optional.of(clusterDns),
                        config.dns().domain(),
                        config.dns().resolvConf(),
                        permitted(settings.nodeLabels()),
                        settings.taints(),
                        settings.maxPods(),
                        settings.port(),
                        settings.cloud());
        Machine.read(kubeletConfig.rootDirectory(), settings.maxPods())
                .findExceeded(settings.policy().reserved())
                .ifPresent(resource -> {
                    throw new AgentConfigException(
                            "--kube-reserved and --system-reserved leave no "
                                    + resource
                                    + " for pods");
                });
        Optional<String> kernelProblem = PodCgroups.findKernelProblem(PodCgroups.MOUNT);
        if (kernelProblem.isPresent()) {
            throw new AgentConfigException(kernelProblem.get());
        }
        Overcommit.allow(Overcommit.SYSCTL);
        var network =
                new NetworkHealth(
                        networkParts,
                        () ->
                                config.runs(AgentConfig.Part.NETWORK)
                                        && CniConfig.isOnlyNetwork(config.cniConfigDirectory()));
        var peerTls = new PeerTls(directory, config.nodeName(), cluster.trust()::cas);
        var peerImages = new ImageFetcher(node.client(), runtime, peerTls);
        var kubelet =
                add(
                        Kubelet.open(
                                kubeletConfig,
                                settings.policy(),
                                node,
                                runtime,
                                gate,
                                network,
                                peerImages,
                                leaseGuard));
        kubeletPods = Optional.of(kubelet::pods);
        add(LogRotator.open(runtime));
        var volumes = startLocalVolumes(kubeletConfig, kubelet, runtime, peerTls);
        var certificate =
                add(ServingCertificate.open(node, directory, cluster.servers(), cluster.trust()));
        trust.addServingCertificate(certificate.rotation());
        var bind = new InetSocketAddress(config.nodeAddress(), settings.port());
        try {
            var server =
                    add(
                            KubeletServer.open(
                                    new KubeletServerConfig(
                                            bind, cluster.trust()::cas, certificate::current),
                                    node,
                                    runtime,
                                    kubelet,
                                    new KubeletReports(
                                            kubeletConfig,
                                            kubelet::healthProblems,
                                            kubelet.statistics(),
                                            kubelet.probeMetrics()),
                                    Optional.of(volumes.transfer())));
            server.listenAlso(config.nodeAddresses());
            server.listenAlso(List.of(LocalHealthPort.ADDRESS.getAddress()));
        } catch (ServerStartException e) {
            throw new IOException(e.getMessage(), e);
        }
        add(
                LocalHealthPort.open(
                        LocalHealthPort.ADDRESS, node.eventLoops(), kubelet::healthProblems));
    }

    private VolumeWorker startLocalVolumes(
            KubeletConfig kubeletConfig, Kubelet kubelet, ContainerRuntime runtime, PeerTls peerTls)
            throws IOException {
        var directories =
                add(
                        LocalVolumeDirectories.open(
                                config.localVolumesDirectory(),
                                config.localVolumesRetention(),
                                kubeletConfig.rootDirectory().resolve("pods"),
                                node));
        var access =
                new VolumeWorker.Access(
                        directory.path(TrustStore.CA_FILE),
                        directory.path(NodeCertificate.client(config.nodeName()).fileName()),
                        cluster.servers()::endpoints,
                        peerTls);
        return add(
                VolumeWorker.open(
                        node,
                        directories,
                        kubelet,
                        runtime,
                        config.kubelet().policy().eviction(),
                        access));
    }

    private InetAddress clusterDns() throws IOException, InterruptedException {
        if (config.dns().address().isPresent()) {
            return config.dns().address().get();
        }
        var address = new ClusterDnsAddress(node.client(), directory);
        Optional<InetAddress> stored = address.findStored();
        if (stored.isEmpty()) {
            return address.fetchAndStore(Deadline.in(config.join().timeout()));
        }
        var recheck =
                BackgroundLoop.restarting(
                                "cluster-dns-address", () -> address.recheck(stored.get()))
                        .start();
        add(() -> Threads.stop(recheck));
        return stored.get();
    }

    Optional<RestartingAgent.Cause> awaitRestartCause(Duration limit) throws InterruptedException {
        return Optional.ofNullable(restartCauses.poll(limit.toNanos(), TimeUnit.NANOSECONDS));
    }

    /** Has a part closed with the agent, before those that were added earlier. */
    public <T extends AutoCloseable> T add(T part) {
        parts.push(part);
        return part;
    }

    @Override
    public void close() {
        for (AutoCloseable part = parts.poll(); part != null; part = parts.poll()) {
            try {
                part.close();
            } catch (Exception e) {
                log.atError()
                        .addKeyValue("part", part.getClass().getSimpleName())
                        .setCause(e)
                        .log("agent component failed to close");
            }
        }
    }

    /** The API server would reject the whole Node for one restricted label. */
    static Map<String, String> permitted(Map<String, String> labels) {
        var permitted = new TreeMap<>(labels);
        var restricted = labels.keySet().stream().filter(NodeLabels::isRestricted).toList();
        if (!restricted.isEmpty()) {
            log.atWarn()
                    .addKeyValue("labels", restricted)
                    .log(
                            "ignoring labels that a node cannot set on itself; use kubectl label node");
            restricted.forEach(permitted::remove);
        }
        return permitted;
    }
}
