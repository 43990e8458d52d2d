package io.trireme.node.kubelet.worker;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.trireme.api.pod.Amounts;
import io.trireme.api.pod.PodOrigin;
import io.trireme.apiserver.metrics.MetricSource;
import io.trireme.client.ObjectKey;
import io.trireme.client.informer.EventHandler;
import io.trireme.client.informer.Informer;
import io.trireme.common.loop.BackgroundLoop;
import io.trireme.common.loop.Wakeup;
import io.trireme.node.AgentWatch;
import io.trireme.node.NodeContext;
import io.trireme.node.RestoredVersion;
import io.trireme.node.cri.ContainerRuntime;
import io.trireme.node.kubelet.KubeletConfig;
import io.trireme.node.kubelet.cgroup.PodCgroups;
import io.trireme.node.kubelet.cgroup.PodPauses;
import io.trireme.node.kubelet.config.ContainerConfigs;
import io.trireme.node.kubelet.device.DeviceManager;
import io.trireme.node.kubelet.env.ContainerEnvironment;
import io.trireme.node.kubelet.fence.Enforcer;
import io.trireme.node.kubelet.fence.NodeFence;
import io.trireme.node.kubelet.fence.NodeGuard;
import io.trireme.node.kubelet.image.ImagePuller;
import io.trireme.node.kubelet.image.NodeCredentials;
import io.trireme.node.kubelet.image.PeerImages;
import io.trireme.node.kubelet.image.PullRecords;
import io.trireme.node.kubelet.plugin.PluginRegistry;
import io.trireme.node.kubelet.pod.HugePages;
import io.trireme.node.kubelet.pod.PodControl;
import io.trireme.node.kubelet.probe.Checks;
import io.trireme.node.kubelet.reference.ReferencedObjects;
import io.trireme.node.kubelet.runtime.OrphanPods;
import io.trireme.node.kubelet.runtime.RuntimeMonitor;
import io.trireme.node.kubelet.stats.PodDirectories;
import io.trireme.node.kubelet.status.NodeStatusReporter;
import io.trireme.node.kubelet.volume.VolumeManager;
import io.trireme.node.task.Deadline;
import io.trireme.node.task.Tasks;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The workers of all pods that are bound to the node, or have left something on it. */
public final class PodWorkers implements AutoCloseable {
    private static final Duration SWEEP_PERIOD = Duration.ofSeconds(30);

    private final Informer<Pod> pods;
    private final WorkerParts parts;
    private final StaticPods staticPods;
    private final PluginRegistry plugins;
    private final NodeStatusReporter reporter;
    private final Map<String, PodWorker> byUid = new ConcurrentHashMap<>();
    private final Tasks tasks = new Tasks();
    private final Wakeup sweep = new Wakeup();
    private final BackgroundLoop sweeper =
            BackgroundLoop.restarting("pod-sweeper", this::sweepForever);
    private volatile boolean synced;

    public PodWorkers(
            KubeletConfig config,
            NodeContext context,
            ContainerRuntime runtime,
            RuntimeMonitor monitor,
            NodeView node,
            Optional<PeerImages> peers) {
        this.pods = context.informer(AgentWatch.OWN_PODS);
        var references =
                ReferencedObjects.open(
                        context, uid -> find(uid).ifPresent(PodWorker::inputChanged));
        Map<String, Quantity> allocatable = node.allocatable();
        Path root = config.rootDirectory();
        Path podFiles = root.resolve("pod-files");
        this.plugins = new PluginRegistry(root, context.eventLoops());
        this.reporter = node.reporter();
        var volumes = new VolumeManager(root.resolve("pods"), context, references, allocatable);
        var guard =
                new NodeGuard(
                        volumes,
                        node.policy().watchdogs(),
                        () -> node.informer().find(ObjectKey.clusterScoped(context.nodeName())));
        this.parts =
                new WorkerParts(
                        config,
                        context,
                        runtime,
                        monitor,
                        new PodAdmission(context, node, pods, this::allPods, this::control),
                        references,
                        volumes,
                        new DeviceManager(
                                root,
                                context,
                                DeviceManager.Timeouts.DEFAULT,
                                this::devicesChanged),
                        HugePages.in(node.capacity()),
                        new UserNamespaces(root, Path.of("/etc")),
                        new ContainerEnvironment(context, references, allocatable),
                        new ContainerConfigs(
                                root.resolve("seccomp"),
                                node.capacity().amount(Amounts.MEMORY),
                                CpuSideChannels.paths(CpuSideChannels.CPUS)),
                        new PodCgroups(
                                node.cgroupMount(),
                                node.podLimits(),
                                () -> monitor.health().info().orElseThrow().systemdCgroups()),
                        new PodFiles(podFiles, config.podLogsDirectory()),
                        new ImagePuller(
                                runtime,
                                references,
                                new NodeCredentials(root, config.cloud().credentialProviders()),
                                new PullRecords(root, runtime, Files.exists(podFiles)),
                                peers),
                        new Checks(runtime, context.eventLoops()),
                        new PodStatusWriter(context, pods),
                        node.network(),
                        new NodeFence(
                                context,
                                root,
                                new Enforcer(
                                        Enforcer.RUN_DIRECTORY.resolve(context.nodeName()),
                                        node.cgroupMount(),
                                        node.policy().fenceWatchdog()),
                                guard,
                                reporter::wakeLease));
        this.staticPods =
                new StaticPods(
                        parts, this, pods, node.informer(), node.policy().manifestDirectory());
    }

    public void start() {
        // The fence may unstage at once, so the volumes must know their users first.
        parts.volumes()
                .start(
                        plugins,
                        parts.fence().forVolumes(),
                        uid -> find(uid).ifPresent(PodWorker::inputChanged));
        parts.fence().start();
        reporter.extendLease(parts.fence());
        parts.statusWriter().start();

        parts.devices().start(plugins, parts.volumes().podsOnDisk(), this::findListedPods);
        parts.users().restore(parts.volumes().podsOnDisk());
        reporter.advertiseDevices(parts.devices()::advertise);
        reporter.probeCgroups(parts.cgroups()::probe);
        plugins.start();
        pods.addHandler(new PodHandler());
        sweeper.start();
        staticPods.start(tasks);
    }

    private Optional<List<Pod>> findListedPods() {
        return RestoredVersion.hasSyncedWithServer(pods) ? Optional.of(pods()) : Optional.empty();
    }

    /** Lets pods that wait for an image look for it again. */
    public void imagesChanged() {
        all().forEach(PodWorker::inputChanged);
    }

    private void devicesChanged() {
        reporter.wake();
        all().stream()
                .filter(worker -> parts.devices().isNeededBy(worker.pod()))
                .forEach(PodWorker::inputChanged);
    }

    public PullRecords pullRecords() {
        return parts.puller().records();
    }

    public NodeFence fence() {
        return parts.fence();
    }

    public PodControl control() {
        return new WorkerControl(this, parts.statusWriter());
    }

    /** Starts the static pods again after a canceled shutdown. */
    public void restartStaticPods() {
        staticPods.restartTerminated();
    }

    /** Wakes the worker of a pod whose state in the runtime changed. */
    public void runtimeChanged(String podUid) {
        find(podUid)
                .ifPresentOrElse(
                        PodWorker::wake,
                        () -> {
                            if (parts.monitor().podUids().contains(podUid)) {
                                sweep.signal();
                            }
                        });
    }

    /** Waits until each pod of the first list has been observed in the runtime once. */
    public boolean awaitSynced(Duration timeout) throws InterruptedException {
        var deadline = Deadline.in(timeout);
        while (!synced && !deadline.passed()) {
            if (pods.hasSynced() && byUid.values().stream().allMatch(PodWorker::hasObserved)) {
                synced = true;
            } else {
                deadline.sleep(Duration.ofMillis(50));
            }
        }
        return synced;
    }

    public PodPauses pauses() {
        return parts.checks().pauses();
    }

    public MetricSource probeMetrics() {
        return parts.checks().metrics();
    }

    public PodDirectories directories() {
        return new WorkerDirectories(parts);
    }

    public List<Pod> pods() {
        return allPods().stream().map(this::withLatestStatus).toList();
    }

    private List<Pod> allPods() {
        return Stream.concat(
                        pods.list().stream().filter(pod -> !PodOrigin.isMirror(pod)),
                        staticPods.list().stream())
                .toList();
    }

    public Optional<Pod> findPod(ObjectKey key) {
        return pods.find(key)
                .filter(pod -> !PodOrigin.isMirror(pod))
                .map(this::withLatestStatus)
                .or(() -> staticPods.find(key));
    }

    public Optional<String> findSandboxId(String podUid) {
        return find(podUid).flatMap(PodWorker::findSandboxId);
    }

    private Pod withLatestStatus(Pod pod) {
        return parts.statusWriter().withLatestStatus(pod);
    }

    List<PodWorker> all() {
        return List.copyOf(byUid.values());
    }

    Optional<PodWorker> find(String uid) {
        return Optional.ofNullable(byUid.get(uid));
    }

    PodWorker workerOf(Pod pod) {
        return byUid.computeIfAbsent(
                pod.getMetadata().getUid(),
                uid -> {
                    var worker = new PodWorker(parts, pod);
                    tasks.start(
                            "pod-" + ObjectKey.of(pod),
                            () -> {
                                worker.run();
                                byUid.remove(uid);
                                if (PodOrigin.isStatic(uid)) {
                                    staticPods.workerExited();
                                }
                            });
                    return worker;
                });
    }

    /** Ends the pods that were deleted while the agent was down, and removes what they left. */
    private void sweepForever() throws InterruptedException {
        while (true) {
            // Before its first list from a server, the informer would make pods look deleted.
            boolean ready =
                    RestoredVersion.hasSyncedWithServer(pods)
                            && parts.monitor().health().runtimeProblem().isEmpty();
            if (ready) {
                for (String uid : orphanUids(uid -> !PodOrigin.isStatic(uid))) {
                    endOrphan(uid);
                }
            }
            sweep.await(ready ? SWEEP_PERIOD : Duration.ofMillis(500));
        }
    }

    /** The pods that have left something on the node, and have no API object and no worker. */
    Set<String> orphanUids(Predicate<String> uids) {
        var leftovers = new TreeSet<>(parts.monitor().podUids());
        leftovers.addAll(parts.volumes().podsOnDisk());
        leftovers.addAll(parts.files().podUids());
        leftovers.addAll(parts.fence().podUids());
        leftovers.removeIf(uids.negate());
        pods.list().forEach(pod -> leftovers.remove(pod.getMetadata().getUid()));
        leftovers.removeAll(byUid.keySet());
        return leftovers;
    }

    void endOrphan(String uid) throws InterruptedException {
        Pod orphan = OrphanPods.rebuild(uid, parts.runtime(), parts.context().clock());
        workerOf(orphan).removed(orphan);
    }

    private final class PodHandler implements EventHandler<Pod> {
        @Override
        public void added(Pod pod) {
            dispatch(pod, PodWorker::update);
        }

        @Override
        public void updated(Pod before, Pod after) {
            dispatch(after, PodWorker::update);
        }

        @Override
        public void deleted(Pod pod) {
            dispatch(pod, PodWorker::removed);
        }

        private void dispatch(Pod pod, BiConsumer<PodWorker, Pod> change) {
            if (PodOrigin.isMirror(pod)) {
                staticPods.mirrorChanged(pod);
            } else {
                change.accept(workerOf(pod), pod);
            }
        }
    }

    @Override
    public void close() {
        sweeper.stop();
        tasks.close();
        parts.fence().close();
        parts.statusWriter().close();
        parts.references().close();
        plugins.close();
        parts.devices().close();
        parts.volumes().close();
    }
}
