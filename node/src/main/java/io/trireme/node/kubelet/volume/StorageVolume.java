package io.trireme.node.kubelet.volume;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeDevice;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.trireme.api.pod.FencedPods;
import io.trireme.client.ApiClientException;
import io.trireme.client.ApiUnreachableException;
import io.trireme.common.loop.Backoff;
import io.trireme.common.loop.Wakeup;
import io.trireme.node.kubelet.plugin.PluginException;
import io.trireme.node.kubelet.pod.PodContainer;
import io.trireme.node.kubelet.stats.FsStats;
import io.trireme.node.task.Deadline;
import io.trireme.node.task.Tasks;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A pod's claim, or its inline CSI or NFS volume. A thread of its own mounts and maintains it, so
 * the pod's worker never waits for storage and a pod can be deleted while its driver hangs.
 */
final class StorageVolume {
    private static final Logger log = LoggerFactory.getLogger(StorageVolume.class);
    private static final Duration RETRY_MIN = Duration.ofMillis(500);
    private static final Duration RETRY_MAX = Duration.ofSeconds(30);

    /** Storage refuses a mount for about this long after the previous node was lost. */
    private static final Duration FAILOVER_TIME = Duration.ofMinutes(1);

    private final PodVolume use;
    private final List<Volume> volumes;
    private final NodeStorage storage;
    private final Duration refreshPeriod;
    private final Wakeup wakeup = new Wakeup();
    private volatile Optional<Path> path = Optional.empty();
    private volatile Optional<FsStats> usage = Optional.empty();
    private Thread thread;

    /** The name in Events: that of the PersistentVolume as soon as it is known. */
    private String name;

    /**
     * @param volumes the pod's volumes that name one claim, or one inline volume
     */
    StorageVolume(
            PodVolume use, List<Volume> volumes, NodeStorage storage, Duration refreshPeriod) {
        this.use = use;
        this.volumes = volumes;
        this.storage = storage;
        this.refreshPeriod = refreshPeriod;
        this.name = volumes.getFirst().getName();
    }

    /**
     * @param mounted called once, when the volume is ready
     */
    void start(Tasks tasks, Runnable mounted) {
        thread = tasks.start("volume-" + name, () -> maintain(mountEventually(), mounted));
    }

    Optional<Path> findPath() {
        return path;
    }

    Optional<FsStats> findUsage() {
        return usage;
    }

    void retryNow() {
        if (path.isEmpty()) {
            wakeup.signal();
        }
    }

    void cancel() {
        thread.interrupt();
    }

    void awaitEnd() throws InterruptedException {
        thread.join();
    }

    private Mounter mountEventually() throws InterruptedException {
        var backoff = new Backoff(RETRY_MIN, RETRY_MAX);
        var start = Deadline.now();
        while (true) {
            try {
                Mounter mounter = resolve();
                path = Optional.of(mounter.mount());
                return mounter;
            } catch (VolumeException.Filling e) {
                report(e);
                backoff.reset();
            } catch (IOException | RuntimeException e) {
                report(e);
            }
            wakeup.await(retryDelay(use.pod(), start.elapsed(), backoff));
        }
    }

    /** A fenced pod backs off late, because each delay adds to its failover. */
    static Duration retryDelay(Pod pod, Duration failingFor, Backoff backoff) {
        return FencedPods.isRequested(pod) && failingFor.compareTo(FAILOVER_TIME) < 0
                ? RETRY_MIN
                : backoff.next();
    }

    private Mounter resolve() throws InterruptedException {
        Volume first = volumes.getFirst();
        if (BoundClaim.findName(use.pod(), first).isEmpty()) {
            requireMode(false);
            return storage.mounter(use, first);
        }
        Volume strictest =
                volumes.stream()
                        .filter(one -> one.getEphemeral() != null)
                        .findFirst()
                        .orElse(first);
        var bound = BoundClaim.read(use.context().client(), use.pod(), strictest);
        name = bound.volumeName();
        requireMode(bound.isBlock());
        return storage.mounter(use, bound);
    }

    private void requireMode(boolean block) {
        for (PodContainer container : PodContainer.of(use.pod())) {
            Stream<String> misused =
                    block
                            ? container.spec().getVolumeMounts().stream().map(VolumeMount::getName)
                            : container.spec().getVolumeDevices().stream()
                                    .map(VolumeDevice::getName);
            Optional<String> wrong =
                    misused.filter(used ->
                                    volumes.stream().anyMatch(own -> own.getName().equals(used)))
                            .findFirst();
            if (wrong.isPresent()) {
                throw new VolumeException(
                        "volume %s has volumeMode %s, but is specified in %s"
                                .formatted(
                                        wrong.get(),
                                        block ? "Block" : "Filesystem",
                                        block ? "volumeMounts" : "volumeDevices"));
            }
        }
    }

    private void maintain(Mounter mounter, Runnable mounted) throws InterruptedException {
        mounted.run();
        while (true) {
            try {
                mounter.refresh();
            } catch (IOException | RuntimeException e) {
                report(e);
            }
            try {
                usage = mounter.findUsage(path.orElseThrow());
            } catch (IOException | RuntimeException e) {
                usage = Optional.empty();
                log.atDebug()
                        .addKeyValue("volume", name)
                        .setCause(e)
                        .log("cannot read volume statistics");
            }
            wakeup.await(refreshPeriod);
        }
    }

    private void report(Exception failure) throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException("the volume's pod has ended");
        }
        String problem =
                switch (failure) {
                    case VolumeException _,
                            PluginException _,
                            SystemCallException _,
                            ApiClientException _,
                            ApiUnreachableException _ ->
                            failure.getMessage();
                    default -> failure.toString();
                };
        use.context()
                .events()
                .warning(use.pod(), "FailedMount", PodVolumes.failedMount(name, problem));
    }
}
