package io.trireme.node.network;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.networking.v1.ServiceCIDR;
import io.trireme.api.names.PodNetworkMode;
import io.trireme.client.ObjectKey;
import io.trireme.client.PatchType;
import io.trireme.client.informer.EventHandler;
import io.trireme.client.informer.Informer;
import io.trireme.common.loop.BackgroundLoop;
import io.trireme.common.loop.Backoff;
import io.trireme.node.AgentWatch;
import io.trireme.node.NodeContext;
import io.trireme.node.linux.Commands;
import io.trireme.node.linux.IpFamily;
import io.trireme.node.linux.IpPrefix;
import io.trireme.node.linux.KernelMonitor;
import io.trireme.node.linux.Links;
import io.trireme.node.linux.Nftables;
import io.trireme.node.task.HealthTracker;
import io.trireme.node.task.Tasks;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The pod network of this node. It changes no route until it knows all Nodes and has a pod range.
 * It syncs when the addresses or ranges of a Node change, and to repair the kernel's state, on its
 * events and periodically.
 */
public final class PodNetwork implements AutoCloseable {
    /** The bridge to which all pods of a node are attached. */
    public static final String BRIDGE = NetworkPlan.BRIDGE;

    /** The UDP ports of the tunnels between nodes. */
    public static final List<Integer> TUNNEL_PORTS =
            List.of(Devices.VXLAN_PORT, WireGuardPlan.PORT);

    private static final Logger log = LoggerFactory.getLogger(PodNetwork.class);
    private static final Duration REPAIR_INTERVAL = Duration.ofSeconds(30);
    private static final Duration SYNC_POLL_INTERVAL = Duration.ofMillis(200);
    private static final Duration FAILURE_TOLERANCE = Duration.ofSeconds(30);
    private static final int LOGGED_CHANGES_MAX = 10;
    private static final List<String> NO_RANGE = List.of("this node has no spec.podCIDR yet");

    private final PodNetworkConfig config;
    private final NodeContext context;
    private final Commands commands;
    private final Duration repairInterval;
    private final Informer<Node> nodes;
    private final Informer<ServiceCIDR> serviceCidrs;
    private final Masquerading masquerading;
    private final ClearTextGuard guard;
    private final HostPortRepair hostPorts;
    private final Tasks tasks = new Tasks();
    private final Semaphore wakeUp = new Semaphore(0);
    private final HealthTracker health = new HealthTracker(FAILURE_TOLERANCE);
    private final BackgroundLoop thread = BackgroundLoop.restarting("pod-network", this::run);

    /** The problems of the last sync, so that each is logged once. */
    private List<String> reported = List.of();

    /** The plan of the last complete sync. A change under the same plan is a repair. */
    private Optional<NetworkPlan> applied = Optional.empty();

    /** The error of the last sync; empty if it succeeded. */
    private volatile String lastError = "";

    @FunctionalInterface
    private interface Step {
        void run() throws InterruptedException, IOException;
    }

    private PodNetwork(
            PodNetworkConfig config,
            NodeContext context,
            Commands commands,
            Duration repairInterval) {
        this.config = config;
        this.context = context;
        this.commands = commands;
        this.repairInterval = repairInterval;
        this.nodes = context.informer(AgentWatch.PEERS);
        this.serviceCidrs = context.informer(AgentWatch.SERVICE_CIDRS);
        this.masquerading = new Masquerading(new Nftables(commands));
        this.guard = new ClearTextGuard(new Nftables(commands), config.wireGuardDirectory());
        this.hostPorts = new HostPortRepair(config.cniCacheDirectory(), commands);
    }

    /**
     * Starts to configure this process's network namespace. Call it before pods and the service
     * proxy start, so that a node with WireGuard sends no clear text after a reboot.
     */
    public static PodNetwork open(PodNetworkConfig config, NodeContext context)
            throws InterruptedException {
        return open(config, context, new Commands(), REPAIR_INTERVAL);
    }

    static PodNetwork open(
            PodNetworkConfig config,
            NodeContext context,
            Commands commands,
            Duration repairInterval)
            throws InterruptedException {
        var network = new PodNetwork(config, context, commands, repairInterval);
        network.guard.restore();
        network.nodes.addHandler(network.wakeUpOnChangeOf(NodeNetwork::of));
        network.serviceCidrs.addHandler(network.wakeUpOnChangeOf(PodNetwork::ranges));
        network.thread.start();
        network.tasks.start("host-ports", () -> network.hostPorts.run(repairInterval));
        return network;
    }

    /** Repairs damage as soon as the monitor reports it. */
    public void watch(KernelMonitor kernel) {
        kernel.onRoutingChange(wakeUp::release);
        Masquerading.watch(kernel, wakeUp::release);
        guard.watch(kernel, wakeUp::release);
        Sysctls.watch(
                kernel,
                () -> {
                    // A sysctl that cannot be written must not defeat the backoff.
                    if (lastError.isEmpty()) {
                        wakeUp.release();
                    }
                });
        hostPorts.watch(kernel, IpFamily.of(context.nodeAddress()));
    }

    /** Whether this node can connect its pods. An unreachable peer is no failure. */
    public HealthTracker health() {
        return health;
    }

    /** Stops syncing, and leaves devices, routes and rules in place. */
    @Override
    public void close() {
        thread.stop();
        tasks.close();
        try {
            thread.join();
            guard.removeCopy();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void run() throws InterruptedException {
        var backoff = new Backoff(SYNC_POLL_INTERVAL, REPAIR_INTERVAL);
        while (true) {
            Duration limit = nodes.hasSynced() ? trySync(backoff) : SYNC_POLL_INTERVAL;
            if (wakeUp.tryAcquire(limit.toNanos(), TimeUnit.NANOSECONDS)) {
                wakeUp.drainPermits();
            }
        }
    }

    /** Returns the time until the next sync. An event ends a backoff too. */
    private Duration trySync(Backoff backoff) throws InterruptedException {
        List<Exception> failures;
        try {
            failures = sync();
        } catch (RuntimeException e) {
            failures = List.of(e);
            reportHealth(failures);
        }
        String error = failures.isEmpty() ? "" : failures.toString();
        if (!error.equals(lastError)) {
            failures.forEach(
                    e -> log.atError().setCause(e).log("cannot configure the pod network"));
            lastError = error;
        }
        if (!failures.isEmpty()) {
            return backoff.next();
        }
        backoff.reset();
        return repairInterval;
    }

    /** Returns the failures of single steps. */
    private List<Exception> sync() throws InterruptedException {
        Optional<NodeNetwork> self = findSelf();
        if (self.isEmpty()) {
            return List.of();
        }
        boolean hasRange = !self.get().podRanges().isEmpty();
        if (!hasRange && !self.get().encryption().required()) {
            report(NO_RANGE);
            // Another CNI network may need no range, so let NetworkUnavailable clear.
            health.succeeded();
            return List.of();
        }
        boolean serviceRangesKnown = serviceCidrs.hasSynced();
        Links links = Links.read(commands);
        var plan =
                NetworkPlan.of(
                        self.get(),
                        nodes.list().stream().map(NodeNetwork::of).toList(),
                        serviceRanges(),
                        links);
        report(hasRange ? plan.problems() : NO_RANGE);
        return hasRange ? apply(plan, links, serviceRangesKnown) : requestRange(plan, links);
    }

    /** With WireGuard, a node gets its range once it has published a key. */
    private List<Exception> requestRange(NetworkPlan plan, Links links)
            throws InterruptedException {
        var failures = new ArrayList<Exception>();
        var device = new WireGuardDevice(commands, config.wireGuardDirectory(), _ -> {});
        attempt(
                () -> {
                    guard.sync(plan.self(), plan.wireGuard().orElseThrow(), _ -> {});
                    guard.save();
                    device.sync(plan, links);
                    publishKey(plan, device);
                },
                failures);
        reportHealth(failures);
        return failures;
    }

    /** A restore of the cluster can bring back an earlier key. */
    private void publishKey(NetworkPlan plan, WireGuardDevice device) throws InterruptedException {
        String key = device.publicKey();
        if (!plan.self().encryption().publicKey().equals(Optional.of(key))) {
            var _ =
                    context.client()
                            .resource(Node.class)
                            .patch(
                                    ObjectKey.clusterScoped(context.nodeName()),
                                    PatchType.MERGE,
                                    Map.of(
                                            "metadata",
                                            Map.of(
                                                    "annotations",
                                                    Map.of(PodNetworkMode.KEY_ANNOTATION, key))));
        }
    }

    private List<Exception> apply(NetworkPlan plan, Links links, boolean serviceRangesKnown)
            throws InterruptedException {
        var changes = new ArrayList<String>();
        var devices = new Devices(commands, changes::add);
        var failures = new ArrayList<Exception>();
        var wireGuard = new WireGuardDevice(commands, config.wireGuardDirectory(), changes::add);
        boolean encrypted = plan.wireGuard().isPresent();
        if (encrypted) {
            attempt(() -> guard.sync(plan.self(), plan.wireGuard().get(), changes::add), failures);
            if (!guard.isSaved()) {
                attempt(guard::save, failures);
            }
            attempt(() -> wireGuard.sync(plan, links), failures);
        }
        attempt(() -> masquerading.sync(plan, changes::add), failures);
        attempt(() -> new Sysctls(commands, changes::add).sync(plan), failures);
        attempt(
                () -> devices.syncBridge(plan, links, new CniCache(config.cniCacheDirectory())),
                failures);
        // A failure below may concern a single peer, which must not keep this node NotReady.
        boolean usable = failures.isEmpty();
        reportHealth(failures);
        attempt(() -> devices.syncTunnel(plan, links), failures);
        for (IpPrefix range : plan.self().podRanges()) {
            attempt(
                    () ->
                            new Routes(commands, changes::add)
                                    .sync(plan, range.family(), serviceRangesKnown),
                    failures);
        }
        if (encrypted) {
            attempt(() -> wireGuard.syncPeers(plan.wireGuard().get()), failures);
            // Once there is a copy, a full disk must not make the network unavailable.
            attempt(guard::save, failures);
        }
        if (encrypted && usable) {
            attempt(() -> publishKey(plan, wireGuard), failures);
        }
        // The node turns Ready once this file exists, so it comes last.
        if (usable) {
            attempt(() -> CniConfig.write(config, plan), failures);
        }
        if (!changes.isEmpty() && applied.equals(Optional.of(plan))) {
            log.atWarn()
                    .addKeyValue("changes", changes.stream().limit(LOGGED_CHANGES_MAX).toList())
                    .log("pod network repaired");
        }
        if (failures.isEmpty() && serviceRangesKnown) {
            applied = Optional.of(plan);
        }
        return failures;
    }

    /**
     * The configured addresses come first, whatever the Node's status says. A node that has used
     * WireGuard keeps it, whatever the Node's annotations say.
     */
    private Optional<NodeNetwork> findSelf() {
        return nodes.find(ObjectKey.clusterScoped(context.nodeName()))
                .map(NodeNetwork::of)
                .map(node ->
                        new NodeNetwork(
                                node.name(),
                                node.created(),
                                node.podRanges(),
                                Stream.concat(
                                                context.nodeAddresses().stream(),
                                                node.addresses().stream())
                                        .distinct()
                                        .toList(),
                                node.alwaysTunnel(),
                                guard.isSaved()
                                        ? node.encryption().asRequired()
                                        : node.encryption()));
    }

    private List<IpPrefix> serviceRanges() {
        return serviceCidrs.list().stream().flatMap(cidr -> ranges(cidr).stream()).toList();
    }

    private static List<IpPrefix> ranges(ServiceCIDR cidr) {
        List<String> texts =
                cidr.getSpec() == null
                        ? List.of()
                        : requireNonNullElse(cidr.getSpec().getCidrs(), List.of());
        return texts.stream().map(IpPrefix::parse).flatMap(Optional::stream).toList();
    }

    private static void attempt(Step step, List<Exception> failures) throws InterruptedException {
        try {
            step.run();
        } catch (IOException | RuntimeException e) {
            failures.add(e);
        }
    }

    private void reportHealth(List<Exception> failures) {
        if (failures.isEmpty()) {
            health.succeeded();
        } else {
            health.failed("cannot configure the pod network: " + failures.getFirst().getMessage());
        }
    }

    private void report(List<String> problems) {
        for (String problem : problems) {
            if (!reported.contains(problem)) {
                log.atWarn().addKeyValue("reason", problem).log("pod network is incomplete");
            }
        }
        reported = problems;
    }

    /** Ignores updates that leave the relevant part as it was, such as a Node's heartbeats. */
    private <T extends HasMetadata> EventHandler<T> wakeUpOnChangeOf(Function<T, ?> relevant) {
        return new EventHandler<>() {
            @Override
            public void added(T object) {
                wakeUp.release();
            }

            @Override
            public void updated(T before, T after) {
                if (!relevant.apply(before).equals(relevant.apply(after))) {
                    wakeUp.release();
                }
            }

            @Override
            public void deleted(T object) {
                wakeUp.release();
            }
        };
    }
}
