package io.trireme.node.kubelet.image;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.api.pod.PodStates;
import io.trireme.client.metrics.MetricName;
import io.trireme.node.cri.ContainerRuntime;
import io.trireme.node.cri.CriException;
import io.trireme.node.cri.v1.Cri;
import io.trireme.node.kubelet.pod.PodContainer;
import io.trireme.node.kubelet.stats.FsStats;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/** The removal of unused images. Any thread may call it. */
public final class ImageCollector {
    private static final Logger log = LoggerFactory.getLogger(ImageCollector.class);

    private final ImageGcConfig config;
    private final ContainerRuntime runtime;
    private final Supplier<List<Pod>> pods;
    private final Supplier<Set<String>> archived;
    private final MetricRegistry metrics;
    private final ImageHistory history;
    private final ReentrantLock lock = new ReentrantLock();
    private final Supplier<Duration> monotonicClock;

    /**
     * @param pods the node's pods; the images of those that have not finished are kept
     * @param archived the names of further images to keep
     */
    public ImageCollector(
            ImageGcConfig config,
            ContainerRuntime runtime,
            Supplier<List<Pod>> pods,
            Supplier<Set<String>> archived,
            MetricRegistry metrics,
            Supplier<Duration> monotonicClock) {
        this.config = config;
        this.runtime = runtime;
        this.pods = pods;
        this.archived = archived;
        this.metrics = metrics;
        this.history = new ImageHistory(config);
        this.monotonicClock = monotonicClock;
    }

    /**
     * Removes expired images, and as many more as the file system's usage calls for.
     *
     * @return the message of a FreeDiskSpaceFailed Event, if that was not enough
     */
    public Optional<String> collect(Optional<FsStats> imageFs) throws InterruptedException {
        long wanted = imageFs.map(config::excessBytes).orElse(0L);
        long freed = free(wanted);
        return imageFs.filter(_ -> freed < wanted)
                .map(fs ->
                        "Insufficient free disk space on the node's image filesystem (%d%% of %d MiB used). Failed to free sufficient space by deleting unused images (freed %d bytes). Investigate disk usage, as it could be used by active images, logs, volumes, or other data."
                                .formatted(
                                        100 - fs.availableBytes() * 100 / fs.capacityBytes(),
                                        fs.capacityBytes() >> 20,
                                        freed));
    }

    public void removeAllUnused() throws InterruptedException {
        var _ = free(Long.MAX_VALUE);
    }

    private long free(long wantedBytes) throws InterruptedException {
        lock.lockInterruptibly();
        try {
            List<Cri.Image> images = runtime.images();
            history.observe(images, idsInUse(), monotonicClock.get());
            long freed = 0;
            for (var image : history.removable()) {
                boolean expired = history.isExpired(image);
                if ((expired || freed < wantedBytes) && remove(image, expired ? "age" : "space")) {
                    freed += image.getSize();
                }
            }
            return freed;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Pods count besides containers: an image may be pulled for a container that is not created.
     */
    private Set<String> idsInUse() throws InterruptedException {
        var references = new HashSet<>(archived.get());
        runtime.containers(Map.of()).forEach(container -> references.add(container.getImageRef()));
        // containerd 1.6 does not pin the image of its sandboxes.
        runtime.findSandboxImage().ifPresent(references::add);
        for (Pod pod : pods.get()) {
            if (!PodStates.finished(pod)) {
                PodContainer.of(pod)
                        .forEach(container -> references.add(container.spec().getImage()));
                pod.getSpec().getVolumes().stream()
                        .filter(volume -> volume.getImage() != null)
                        .forEach(volume -> references.add(volume.getImage().getReference()));
            }
        }
        var ids = new HashSet<>(references);
        for (String reference : references) {
            if (reference != null && ImageReference.parse(reference).isPresent()) {
                runtime.findImage(reference).ifPresent(image -> ids.add(image.getId()));
            }
        }
        return ids;
    }

    private boolean remove(Cri.Image image, String reason) throws InterruptedException {
        try {
            runtime.removeImage(image.getId());
        } catch (CriException e) {
            log.atWarn()
                    .addKeyValue("image", image.getId())
                    .addKeyValue("reason", e.getMessage())
                    .log("cannot remove an unused image");
            return false;
        }
        metrics.counter(MetricName.of("kubelet_image_garbage_collected_total", "reason", reason))
                .inc();
        log.atInfo()
                .addKeyValue("image", image.getId())
                .addKeyValue("tags", image.getRepoTagsList())
                .addKeyValue("reason", reason)
                .log("removed an unused image");
        return true;
    }
}
