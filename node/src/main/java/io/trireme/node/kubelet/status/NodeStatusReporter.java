package io.trireme.node.kubelet.status;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeStatus;
import io.fabric8.kubernetes.api.model.Quantity;
import io.trireme.client.ApiClientException;
import io.trireme.client.ObjectKey;
import io.trireme.client.PatchType;
import io.trireme.client.ResourceClient;
import io.trireme.client.informer.EventHandler;
import io.trireme.client.informer.Informer;
import io.trireme.client.json.ObjectCodec;
import io.trireme.common.loop.BackgroundLoop;
import io.trireme.common.loop.Wakeup;
import io.trireme.common.loop.Work;
import io.trireme.node.NodeContext;
import io.trireme.node.cri.ContainerRuntime;
import io.trireme.node.cri.CriException;
import io.trireme.node.cri.v1.Cri;
import io.trireme.node.kubelet.KubeletConfig;
import io.trireme.node.kubelet.pod.NodeState;
import io.trireme.node.kubelet.runtime.RuntimeHealth;
import io.trireme.node.kubelet.runtime.RuntimeMonitor;
import io.trireme.node.lease.LeaseExtension;
import io.trireme.node.lease.LeaseHandover;
import io.trireme.node.lease.LeaseTiming;
import io.trireme.node.lease.NodeLease;
import io.trireme.node.task.Deadline;
import io.trireme.node.task.HealthTracker;
import io.trireme.node.task.Tasks;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * The registration of the node, its status and its Lease. The Lease has a thread of its own, so a
 * slow runtime cannot make the node look dead.
 */
public final class NodeStatusReporter implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(NodeStatusReporter.class);
    private static final Duration PERIOD = Duration.ofSeconds(10);
    private static final Duration RETRY = Duration.ofSeconds(1);

    /** An unchanged status is written this often; the Lease is the heartbeat. */
    private static final Duration REPORT_PERIOD = Duration.ofMinutes(5);

    /** The time that a restarted agent gives the runtime before it reports the node not ready. */
    private static final Duration START_GRACE = Duration.ofSeconds(15);

    private final NodeContext context;
    private final ContainerRuntime runtime;
    private final RuntimeMonitor monitor;
    private final Informer<Node> informer;
    private final ResourceClient<Node> nodes;
    private final NodeStatusPlan plan;
    private final NodeLease lease;
    private final LeaseHandover handover = new LeaseHandover();
    private final SandboxProbe sandboxProbe;
    private CgroupProbe cgroupProbe = () -> {};
    private final Tasks tasks = new Tasks();
    private final Wakeup statusWakeup = new Wakeup();
    private final Wakeup leaseWakeup = new Wakeup();
    private final Deadline startGrace = Deadline.in(START_GRACE);

    private final AtomicReference<NodeState> state = new AtomicReference<>(NodeState.NORMAL);

    /** Empty while the node is not registered. */
    private volatile String nodeUid = "";

    private Consumer<NodeStatus> devices = _ -> {};
    private NetworkHealth network = new NetworkHealth(List.of(), () -> false);
    private LeaseExtension leaseExtension = handover;
    private Deadline nextReport = Deadline.now();
    private boolean registered;

    public NodeStatusReporter(
            KubeletConfig config,
            NodeContext context,
            ContainerRuntime runtime,
            RuntimeMonitor monitor,
            Informer<Node> informer,
            Machine machine,
            Map<String, Quantity> allocatable) {
        this.context = context;
        this.runtime = runtime;
        this.monitor = monitor;
        this.sandboxProbe = new SandboxProbe(runtime, () -> cgroupProbe.run());
        this.informer = informer;
        this.nodes = context.client().resource(Node.class);
        this.plan =
                new NodeStatusPlan(
                        context.nodeName(),
                        context.nodeAddressTexts(),
                        config,
                        machine,
                        allocatable);
        this.lease = new NodeLease(context.client(), context.nodeName(), context.clock());
    }

    /** Sets the source of the devices in each status. Call it before {@link #start}. */
    public void advertiseDevices(Consumer<NodeStatus> devices) {
        this.devices = devices;
    }

    /** Adds this test to the sandbox probe. Call it before {@link #start}. */
    public void probeCgroups(CgroupProbe probe) {
        this.cgroupProbe = probe;
    }

    /** Has the status report the failures of these parts. Call it before {@link #start}. */
    public void reportNetwork(NetworkHealth network) {
        this.network = network;
        network.parts().forEach(part -> part.onChange(this::wake));
    }

    /** Has a part add to each renewal of the Lease. Call it before {@link #start}. */
    public void extendLease(LeaseExtension extension) {
        this.leaseExtension = leaseExtension.andThen(extension);
    }

    public LeaseHandover handover() {
        return handover;
    }

    /** Has the Lease renewed now. */
    public void wakeLease() {
        leaseWakeup.signal();
    }

    public void start() {
        informer.addHandler(new NodeHandler());
        tasks.start("node-status", () -> repeat("status", statusWakeup, this::syncStatus));
        tasks.start("node-lease", () -> repeat("lease", leaseWakeup, this::renewLease));
        sandboxProbe.health().onChange(this::wake);
        tasks.start(
                "sandbox-probe",
                () -> BackgroundLoop.repeat(this::probeSandbox, PERIOD, new Wakeup()));
    }

    /** The Node, or while no API server has been reached, the one that will be registered. */
    public Node node() {
        return informer.find(ObjectKey.clusterScoped(context.nodeName())).orElseGet(plan::newNode);
    }

    public NodeState state() {
        return state.get();
    }

    public void update(UnaryOperator<NodeState> change) {
        NodeState before = state.getAndUpdate(change);
        if (!before.equals(state.get())) {
            wake();
        }
    }

    /** Has the status checked now. */
    public void wake() {
        statusWakeup.signal();
    }

    private void repeat(String object, Wakeup wakeup, Work step) throws InterruptedException {
        String lastError = "";
        while (true) {
            try {
                step.run();
                if (!lastError.isEmpty()) {
                    log.atInfo().addKeyValue("object", object).log("node update succeeded again");
                }
                lastError = "";
            } catch (RuntimeException e) {
                if (e instanceof ApiClientException rejected && rejected.isConflict()) {
                    log.atDebug().addKeyValue("object", object).log("node update conflicted");
                } else if (!e.toString().equals(lastError)) {
                    lastError = e.toString();
                    log.atWarn()
                            .addKeyValue("object", object)
                            .addKeyValue("reason", lastError)
                            .log("node update failed, will retry");
                }
                wakeup.signalAfter(RETRY);
            }
            wakeup.await(PERIOD);
        }
    }

    private void renewLease() throws InterruptedException {
        if (!nodeUid.isEmpty()) {
            LeaseTiming timing = leaseExtension.adjust(LeaseTiming.of(node()));
            leaseWakeup.signalAfter(timing.period());
            lease.renew(nodeUid, timing, leaseExtension);
        }
    }

    private Duration probeSandbox() throws InterruptedException {
        RuntimeHealth health = monitor.health();
        // Otherwise the node is not ready anyway.
        if (health.problems().isEmpty()) {
            sandboxProbe.sync(
                    monitor.sandboxFailures(),
                    Availability.SANDBOX.isReportedIn(node().getStatus()),
                    () ->
                            SandboxProbe.config(
                                    health.info().orElseThrow().systemdCgroups(),
                                    network.isOnlyNetwork().getAsBoolean(),
                                    Long.toHexString(context.random().nextLong()),
                                    plan.config().podLogsDirectory()));
        }
        return PERIOD;
    }

    private void syncStatus() throws InterruptedException {
        Optional<Node> found = register();
        if (found.isEmpty()) {
            return;
        }
        Node node = found.get();
        NodeStatus stored = node.getStatus();
        RuntimeHealth health = monitor.health();
        if (NodeStatusPlan.isReady(stored) && health.info().isEmpty() && !startGrace.passed()) {
            return;
        }
        String now = context.clock().instant().truncatedTo(ChronoUnit.SECONDS).toString();
        NodeStatus status = plan.status(stored, health, state.get(), findImages(health), now);
        devices.accept(status);
        Availability.NETWORK.update(
                stored, status, network.parts().stream().map(HealthTracker::health).toList(), now);
        Availability.SANDBOX.update(stored, status, List.of(sandboxProbe.health().health()), now);
        if (status.equals(stored) && !nextReport.passed()) {
            return;
        }
        NodeStatusPlan.stamp(status, now);
        var updated = ObjectCodec.copy(node);
        updated.setStatus(status);
        var _ = nodes.updateStatus(updated);
        nextReport = Deadline.in(REPORT_PERIOD);
        var reasons = new ArrayList<>(NodeStatusPlan.conditionChanges(stored, status));
        if (NodeStatusPlan.isReady(status) != NodeStatusPlan.isReady(stored)) {
            reasons.add(NodeStatusPlan.isReady(status) ? "NodeReady" : "NodeNotReady");
        }
        for (String reason : reasons) {
            context.events()
                    .normal(
                            node,
                            reason,
                            "Node " + context.nodeName() + " status is now: " + reason);
            log.atInfo()
                    .addKeyValue("status", reason)
                    .addKeyValue("problems", health.problems())
                    .log("node status changed");
        }
    }

    /**
     * Returns the Node, and creates it if it does not exist. In a cloud, a deleted Node stays
     * deleted until the agent restarts, because its machine is being removed.
     */
    private Optional<Node> register() throws InterruptedException {
        var key = ObjectKey.clusterScoped(context.nodeName());
        Optional<Node> found = informer.find(key);
        if (found.isEmpty()) {
            found = nodes.find(key);
        }
        if (found.isEmpty() && registered && plan.config().cloud().external()) {
            nodeUid = "";
            return Optional.empty();
        }
        Node node = found.isPresent() ? found.get() : nodes.create(plan.newNode());
        if (!node.getMetadata().getUid().equals(nodeUid)) {
            Map<String, Object> patch = plan.registrationPatch(node);
            if (!patch.isEmpty()) {
                node = nodes.patch(key, PatchType.MERGE, patch);
            }
            context.events().normal(node, "Starting", "Starting kubelet.");
            log.atInfo().addKeyValue("node", context.nodeName()).log("node registered");
            nodeUid = node.getMetadata().getUid();
            registered = true;
            leaseWakeup.signal();
        }
        return Optional.of(node);
    }

    /** Empty while the runtime does not respond; the status then keeps its list. */
    private Optional<List<Cri.Image>> findImages(RuntimeHealth health) throws InterruptedException {
        try {
            return health.runtimeProblem().isPresent()
                    ? Optional.empty()
                    : Optional.of(runtime.images());
        } catch (CriException e) {
            log.atDebug().addKeyValue("reason", e.getMessage()).log("image list failed");
            return Optional.empty();
        }
    }

    private final class NodeHandler implements EventHandler<Node> {
        @Override
        public void added(Node node) {
            wake();
        }

        @Override
        public void updated(Node before, Node after) {
            if (!LeaseTiming.of(before).equals(LeaseTiming.of(after))) {
                leaseWakeup.signal();
            }
            // Others mark the node not ready, or advertise an extended resource.
            if (NodeStatusPlan.isReady(before.getStatus())
                            != NodeStatusPlan.isReady(after.getStatus())
                    || !before.getStatus().getCapacity().equals(after.getStatus().getCapacity())) {
                wake();
            }
        }

        @Override
        public void deleted(Node node) {
            if (plan.config().cloud().external()) {
                log.atWarn().log("the Node object was deleted; restart the agent to register it");
            } else {
                log.atWarn()
                        .log(
                                "the Node object was deleted; it can be registered again only with a valid token");
            }
        }
    }

    @Override
    public void close() {
        tasks.close();
    }
}
