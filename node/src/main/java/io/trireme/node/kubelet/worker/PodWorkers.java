package io.trireme.node.kubelet.worker;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.trireme.api.pod.Amounts;
import io.trireme.apiserver.metrics.MetricSource;
import io.trireme.client.ObjectKey;
import io.trireme.client.informer.EventHandler;
import io.trireme.client.informer.Informer;
import io.trireme.client.informer.InformerOptions;
import io.trireme.client.retry.RestartingThread;
import io.trireme.node.NodeContext;
import io.trireme.node.cri.ContainerRuntime;
import io.trireme.node.kubelet.KubeletConfig;
import io.trireme.node.kubelet.cgroup.PodCgroups;
import io.trireme.node.kubelet.config.ContainerConfigs;
import io.trireme.node.kubelet.env.ContainerEnvironment;
import io.trireme.node.kubelet.image.ImagePuller;
import io.trireme.node.kubelet.probe.Checks;
import io.trireme.node.kubelet.reference.ReferencedObjects;
import io.trireme.node.kubelet.runtime.OrphanPods;
import io.trireme.node.kubelet.runtime.RuntimeMonitor;
import io.trireme.node.kubelet.stats.PodDirectories;
import io.trireme.node.kubelet.volume.VolumeManager;
import io.trireme.node.task.Deadline;
import io.trireme.node.task.Tasks;
import io.trireme.node.task.Wakeup;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/** The workers of all pods that are bound to the node, or have left something on it. */
public final class PodWorkers implements AutoCloseable {
    private static final Duration SWEEP_PERIOD = Duration.ofSeconds(30);

    private final Informer<Pod> pods;
    private final WorkerParts parts;
    private final Map<String, PodWorker> byUid = new ConcurrentHashMap<>();
    private final Tasks tasks = new Tasks();
    private final Wakeup sweep = new Wakeup();
    private final RestartingThread sweeper =
            new RestartingThread("pod-sweeper", this::sweepForever);
    private volatile boolean synced;

    public PodWorkers(
            KubeletConfig config,
            NodeContext context,
            ContainerRuntime runtime,
            RuntimeMonitor monitor,
            Informer<Node> node,
            Map<String, Quantity> capacity) {
        this.pods =
                context.informers()
                        .informer(
                                Pod.class,
                                InformerOptions.fields("spec.nodeName=" + context.nodeName()));
        var references =
                ReferencedObjects.open(
                        context, uid -> find(uid).ifPresent(PodWorker::inputChanged));
        var amounts = Amounts.of(capacity);
        Path root = config.rootDirectory();
        this.parts =
                new WorkerParts(
                        config,
                        context,
                        runtime,
                        monitor,
                        new PodAdmission(context, node, pods, amounts),
                        references,
                        new VolumeManager(root.resolve("pods"), context, references, capacity),
                        new ContainerEnvironment(context, references, capacity),
                        new ContainerConfigs(
                                root.resolve("seccomp"), amounts.amount(Amounts.MEMORY)),
                        new PodCgroups(
                                Path.of("/sys/fs/cgroup"),
                                amounts.amount(Amounts.CPU),
                                () -> monitor.health().info().orElseThrow().systemdCgroups()),
                        new PodFiles(root.resolve("pod-files"), config.podLogsDirectory()),
                        new ImagePuller(runtime, references),
                        new Checks(runtime, context.eventLoops()),
                        new PodStatusWriter(context, pods));
    }

    public void start() {
        parts.statusWriter().start();
        parts.volumes().start(uid -> find(uid).ifPresent(PodWorker::inputChanged));
        pods.addHandler(new PodHandler());
        sweeper.start();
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

    public MetricSource probeMetrics() {
        return parts.checks().metrics();
    }

    public PodDirectories directories() {
        return new WorkerDirectories(parts);
    }

    public List<Pod> pods() {
        return pods.list().stream().map(this::withLatestStatus).toList();
    }

    public Optional<Pod> findPod(ObjectKey key) {
        return pods.find(key).map(this::withLatestStatus);
    }

    public Optional<String> findSandboxId(String podUid) {
        return find(podUid).flatMap(PodWorker::findSandboxId);
    }

    private Pod withLatestStatus(Pod pod) {
        return parts.statusWriter().withLatestStatus(pod);
    }

    private Optional<PodWorker> find(String uid) {
        return Optional.ofNullable(byUid.get(uid));
    }

    private PodWorker workerOf(Pod pod) {
        return byUid.computeIfAbsent(
                pod.getMetadata().getUid(),
                uid -> {
                    var worker = new PodWorker(parts, pod);
                    tasks.start(
                            "pod-" + ObjectKey.of(pod),
                            () -> {
                                worker.run();
                                byUid.remove(uid);
                            });
                    return worker;
                });
    }

    /** Ends the pods that were deleted while the agent was down, and removes what they left. */
    private void sweepForever() throws InterruptedException {
        while (true) {
            // Before its first list, the informer would make every pod look deleted.
            boolean ready = pods.hasSynced() && parts.monitor().health().runtimeProblem().isEmpty();
            if (ready) {
                var leftovers = new TreeSet<>(parts.monitor().podUids());
                leftovers.addAll(parts.volumes().podsOnDisk());
                leftovers.addAll(parts.files().podUids());
                pods.list().forEach(pod -> leftovers.remove(pod.getMetadata().getUid()));
                leftovers.removeAll(byUid.keySet());
                for (String uid : leftovers) {
                    Pod orphan = OrphanPods.rebuild(uid, parts.runtime(), parts.context().clock());
                    workerOf(orphan).removed(orphan);
                }
            }
            sweep.await(ready ? SWEEP_PERIOD : Duration.ofMillis(500));
        }
    }

    private final class PodHandler implements EventHandler<Pod> {
        @Override
        public void added(Pod pod) {
            workerOf(pod).update(pod);
        }

        @Override
        public void updated(Pod before, Pod after) {
            workerOf(after).update(after);
        }

        @Override
        public void deleted(Pod pod) {
            workerOf(pod).removed(pod);
        }
    }

    @Override
    public void close() {
        sweeper.interrupt();
        tasks.close();
        parts.statusWriter().close();
        parts.references().close();
        parts.volumes().close();
    }
}
