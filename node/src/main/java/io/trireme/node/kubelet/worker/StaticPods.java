package io.trireme.node.kubelet.worker;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.api.pod.PodOrigin;
import io.trireme.api.pod.PodStates;
import io.trireme.client.ObjectKey;
import io.trireme.client.informer.Informer;
import io.trireme.client.json.ObjectCodec;
import io.trireme.common.loop.BackgroundLoop;
import io.trireme.common.loop.Wakeup;
import io.trireme.node.kubelet.staticpod.ManifestDirectory;
import io.trireme.node.kubelet.staticpod.ManifestScan;
import io.trireme.node.kubelet.staticpod.MirrorPods;
import io.trireme.node.task.Deadline;
import io.trireme.node.task.Tasks;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The node's static pods: one thread starts and ends their workers, another writes mirror pods. */
final class StaticPods {
    private static final Logger log = LoggerFactory.getLogger(StaticPods.class);
    private static final Duration SCAN_PERIOD = Duration.ofSeconds(2);
    private static final Duration MIRROR_PERIOD = Duration.ofSeconds(10);

    /** The time that a restarted agent waits for the mirror pods, which hold the last statuses. */
    private static final Duration MIRROR_WAIT = Duration.ofSeconds(3);

    private final WorkerParts parts;
    private final PodWorkers workers;
    private final Informer<Pod> stored;
    private final Informer<Node> node;
    private final Optional<ManifestDirectory> directory;
    private final MirrorPods mirrors;
    private final UnmanagedStaticPods unmanaged;
    private final Wakeup scanWakeup = new Wakeup();
    private final Wakeup mirrorWakeup = new Wakeup();
    private final Deadline mirrorWait = Deadline.in(MIRROR_WAIT);

    /** Empty until the first scan. A pod whose manifest is gone stays until it has terminated. */
    private volatile Optional<Map<ObjectKey, Pod>> byKey = Optional.empty();

    private volatile boolean restartTerminated;

    StaticPods(
            WorkerParts parts,
            PodWorkers workers,
            Informer<Pod> stored,
            Informer<Node> node,
            Optional<Path> directory) {
        this.parts = parts;
        this.workers = workers;
        this.stored = stored;
        this.node = node;
        this.directory =
                directory.map(path -> new ManifestDirectory(path, parts.context().nodeName()));
        this.mirrors = new MirrorPods(parts.context().client());
        this.unmanaged = new UnmanagedStaticPods(parts, workers);
    }

    void start(Tasks tasks) {
        tasks.start(
                "static-pods", () -> BackgroundLoop.repeat(this::scan, SCAN_PERIOD, scanWakeup));
        tasks.start(
                "mirror-pods",
                () -> BackgroundLoop.repeat(this::mirror, SCAN_PERIOD, mirrorWakeup));
    }

    /** With their latest status. */
    List<Pod> list() {
        return byKey.orElse(Map.of()).values().stream()
                .map(parts.statusWriter()::withLatestStatus)
                .toList();
    }

    Optional<Pod> find(ObjectKey key) {
        return byKey.map(pods -> pods.get(key)).map(parts.statusWriter()::withLatestStatus);
    }

    void mirrorChanged(Pod mirror) {
        parts.statusWriter().retry(PodOrigin.nodeUid(mirror));
        mirrorWakeup.signal();
    }

    void workerExited() {
        scanWakeup.signal();
    }

    /**
     * Starts the pods again that were terminated for a shutdown; nothing else would replace them.
     */
    void restartTerminated() {
        restartTerminated = true;
        scanWakeup.signal();
    }

    private Duration scan() throws IOException, InterruptedException {
        ManifestScan manifests =
                directory.isPresent() ? directory.get().scan() : ManifestScan.EMPTY;
        if (parts.monitor().health().runtimeProblem().isPresent()) {
            return SCAN_PERIOD.dividedBy(4);
        }
        unmanaged.update(manifests);
        Map<ObjectKey, Pod> current = endUnwanted(manifests);
        // A new version of a pod starts when the old one has released its ports and files.
        List<Pod> added =
                manifests.pods().values().stream()
                        .filter(pod -> !current.containsKey(ObjectKey.of(pod)))
                        .filter(pod -> !unmanaged.conflictsWith(pod))
                        .toList();
        added.forEach(pod -> current.put(ObjectKey.of(pod), pod));
        if (!byKey.equals(Optional.of(current))) {
            byKey = Optional.of(current);
            mirrorWakeup.signal();
        }
        for (Pod pod : added) {
            log.atInfo().addKeyValue("pod", ObjectKey.of(pod)).log("starting static pod");
            var _ = workers.workerOf(withMirroredStatus(pod));
        }
        return SCAN_PERIOD;
    }

    /** Returns the static pods that have a worker. */
    private Map<ObjectKey, Pod> endUnwanted(ManifestScan manifests) {
        boolean restart = restartTerminated;
        restartTerminated = false;
        var running = new HashMap<ObjectKey, Pod>();
        for (PodWorker worker : workers.all()) {
            Pod pod = worker.pod();
            if (!PodOrigin.isStatic(pod)) {
                continue;
            }
            running.put(ObjectKey.of(pod), pod);
            boolean ends =
                    !manifests.defines(pod.getMetadata().getUid())
                            || (restart && worker.hasTermination());
            if (ends && !PodStates.terminating(pod)) {
                log.atInfo().addKeyValue("pod", ObjectKey.of(pod)).log("stopping static pod");
                worker.removed(pod);
            }
        }
        return running;
    }

    /**
     * A pod that outlived the agent keeps its readiness and start time, if the API can tell them.
     */
    private Pod withMirroredStatus(Pod pod) throws InterruptedException {
        String uid = pod.getMetadata().getUid();
        if (!parts.monitor().podUids().contains(uid)) {
            return pod;
        }
        while (!stored.hasSynced() && !mirrorWait.passed()) {
            mirrorWait.sleep(Duration.ofMillis(50));
        }
        Pod resumed = ObjectCodec.copy(pod);
        stored.find(ObjectKey.of(pod))
                .filter(mirror -> PodOrigin.nodeUid(mirror).equals(uid))
                .filter(mirror ->
                        !PodStates.finished(mirror) && mirror.getStatus().getReason() == null)
                .ifPresent(mirror -> resumed.setStatus(mirror.getStatus()));
        return resumed;
    }

    private Duration mirror() throws InterruptedException {
        Optional<Node> registered = node.find(ObjectKey.clusterScoped(parts.context().nodeName()));
        if (byKey.isEmpty() || !stored.hasSynced() || registered.isEmpty()) {
            return SCAN_PERIOD;
        }
        // An unmanaged pod keeps its mirror: Services and NetworkPolicies know the pod by it.
        var others = new ArrayList<Pod>();
        var kept = new HashSet<ObjectKey>();
        for (Pod pod : stored.list()) {
            Optional<String> warning = unmanaged.findWarning(pod);
            if (warning.isPresent()) {
                parts.events().warning(pod, "InvalidManifest", warning.get());
                kept.add(ObjectKey.of(pod));
            } else {
                others.add(pod);
            }
        }
        // An orphan's spec is rebuilt from the runtime, and is no valid pod.
        List<Pod> shown =
                list().stream()
                        .filter(pod -> pod.getSpec().getNodeName() != null)
                        .filter(pod -> !kept.contains(ObjectKey.of(pod)))
                        .toList();
        mirrors.reconcile(shown, others, registered.get());
        return MIRROR_PERIOD;
    }
}
