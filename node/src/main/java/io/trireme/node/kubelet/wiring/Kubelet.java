package io.trireme.node.kubelet.wiring;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.api.pod.Amounts;
import io.trireme.apiserver.metrics.MetricSource;
import io.trireme.client.ObjectKey;
import io.trireme.client.informer.Informer;
import io.trireme.node.AgentWatch;
import io.trireme.node.NodeContext;
import io.trireme.node.cri.ContainerRuntime;
import io.trireme.node.kubelet.KubeletConfig;
import io.trireme.node.kubelet.KubeletPolicy;
import io.trireme.node.kubelet.RunningPods;
import io.trireme.node.kubelet.cgroup.PodCgroups;
import io.trireme.node.kubelet.cgroup.PodPauses;
import io.trireme.node.kubelet.image.PeerImages;
import io.trireme.node.kubelet.runtime.RuntimeMonitor;
import io.trireme.node.kubelet.stats.NodeStatistics;
import io.trireme.node.kubelet.status.Machine;
import io.trireme.node.kubelet.status.NetworkHealth;
import io.trireme.node.kubelet.status.NodeStatusReporter;
import io.trireme.node.kubelet.worker.NodeView;
import io.trireme.node.kubelet.worker.PodWorkers;
import io.trireme.node.lease.LeaseExtension;
import io.trireme.node.network.NetworkGate;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The kubelet's wiring. Closing it leaves all containers running. */
public final class Kubelet implements RunningPods, AutoCloseable {
    private final RuntimeMonitor monitor;
    private final PodWorkers workers;
    private final NodeStatusReporter reporter;
    private final NodeStatistics statistics;
    private final Housekeeping housekeeping;

    private Kubelet(
            RuntimeMonitor monitor,
            PodWorkers workers,
            NodeStatusReporter reporter,
            NodeStatistics statistics,
            Housekeeping housekeeping) {
        this.monitor = monitor;
        this.workers = workers;
        this.reporter = reporter;
        this.statistics = statistics;
        this.housekeeping = housekeeping;
    }

    /** Returns at once. Pods are synced as soon as the API server and the runtime respond. */
    public static Kubelet open(
            KubeletConfig config,
            KubeletPolicy policy,
            NodeContext context,
            ContainerRuntime runtime,
            NetworkGate network,
            NetworkHealth networkHealth,
            PeerImages peerImages,
            LeaseExtension leaseGuard) {
        var machine = Machine.read(config.rootDirectory(), config.maxPods());
        Informer<Node> node = context.informer(AgentWatch.OWN_NODE);
        var monitor = new RuntimeMonitor(runtime, context.metrics());
        var capacity = Amounts.of(machine.capacity());
        var allocatable = machine.capacityLess(policy.unallocatable(capacity));
        var reporter =
                new NodeStatusReporter(
                        config, context, runtime, monitor, node, machine, allocatable);
        var view =
                new NodeView(
                        policy, capacity, allocatable, PodCgroups.MOUNT, node, reporter, network);
        var workers =
                new PodWorkers(config, context, runtime, monitor, view, Optional.of(peerImages));
        var statistics =
                new NodeStatistics(
                        new NodeStatistics.Sources(
                                context.nodeName(),
                                Path.of("/"),
                                config.rootDirectory(),
                                runtime,
                                workers::pods,
                                workers.directories()),
                        context.clock(),
                        System::nanoTime);
        var housekeeping =
                new Housekeeping(policy, context, runtime, workers, reporter, statistics);
        monitor.start(workers::runtimeChanged, reporter::wake);
        reporter.extendLease(leaseGuard);
        workers.start();
        reporter.reportNetwork(networkHealth);
        reporter.start();
        housekeeping.start();
        return new Kubelet(monitor, workers, reporter, statistics, housekeeping);
    }

    /** The reasons for which the node cannot run pods; empty when it is healthy. */
    public List<String> healthProblems() {
        return monitor.health().runtimeProblem().stream().toList();
    }

    public NodeStatistics statistics() {
        return statistics;
    }

    public PodPauses pauses() {
        return workers.pauses();
    }

    public MetricSource probeMetrics() {
        return workers.probeMetrics();
    }

    @Override
    public boolean awaitSynced(Duration timeout) throws InterruptedException {
        return workers.awaitSynced(timeout);
    }

    @Override
    public List<Pod> pods() {
        return workers.pods();
    }

    @Override
    public Optional<Pod> findPod(String namespace, String name) {
        return workers.findPod(new ObjectKey(namespace, name));
    }

    @Override
    public Optional<String> findSandboxId(String podUid) {
        return workers.findSandboxId(podUid);
    }

    @Override
    public void close() {
        housekeeping.close();
        reporter.close();
        statistics.close();
        workers.close();
        monitor.close();
    }
}
