package io.trireme.node.kubelet.eviction;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.client.ObjectKey;
import io.trireme.client.metrics.MetricName;
import io.trireme.node.NodeContext;
import io.trireme.node.kubelet.pod.PodControl;
import io.trireme.node.kubelet.pod.PodPlan;
import io.trireme.node.kubelet.pod.Termination;
import io.trireme.node.kubelet.stats.NodeStats;
import io.trireme.node.kubelet.stats.PodStats;
import io.trireme.node.kubelet.stats.Summary;
import io.trireme.node.task.Deadline;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.function.BooleanSupplier;

/** The periodic check of the node's and its pods' usage, and the evictions that follow from it. */
public final class EvictionManager {
    private static final Logger log = LoggerFactory.getLogger(EvictionManager.class);
    private static final Duration PERIOD = Duration.ofSeconds(10);
    private static final Duration CLEANUP_WAIT = Duration.ofSeconds(30);
    private static final Duration MEASUREMENT_POLL = Duration.ofSeconds(2);

    /** After this time pods are ranked by the directories that have been measured. */
    private static final Duration MEASUREMENT_WAIT = Duration.ofMinutes(1);

    /** The node, as far as eviction reads and changes it. */
    public interface Host {
        /** Cheaper than {@link #summary}. */
        NodeStats nodeStats() throws IOException, InterruptedException;

        Summary summary() throws IOException, InterruptedException;

        /** Waits a while for the pods' first sync. Returns false if evictions must wait longer. */
        boolean awaitPods() throws InterruptedException;

        /** Starts to measure the pods' directories. The result says whether that has ended. */
        BooleanSupplier measureDirectories() throws IOException, InterruptedException;

        void removeUnusedImages() throws InterruptedException;

        void reportPressure(SortedSet<String> conditions);

        /** Records a Warning Event about the Node. */
        void warn(String reason, String message);
    }

    private final EvictionConfig config;
    private final NodeContext context;
    private final PodControl pods;
    private final Host host;
    private final PressureTracker tracker;
    private final Deadline started = Deadline.now();

    /** While a disk is low: whether the pods' directories are measured, or the wait is over. */
    private Optional<BooleanSupplier> measurement = Optional.empty();

    public EvictionManager(EvictionConfig config, NodeContext context, PodControl pods, Host host) {
        this.config = config;
        this.context = context;
        this.pods = pods;
        this.host = host;
        this.tracker = new PressureTracker(config);
    }

    /** Checks once, and returns the time until the next check. */
    public Duration check() throws IOException, InterruptedException {
        Optional<PressureTracker.Crossing> due = observe();
        if (due.isPresent() && !host.awaitPods()) {
            // The pods cannot be ranked yet, but the disk needs room even without an API server.
            Signal signal = due.get().threshold().signal();
            if (signal.isDisk()) {
                reclaimDisk(signal);
            }
            return PERIOD;
        }
        List<Pod> evicted = evictOverLimit();
        if (due.filter(crossing -> crossing.threshold().signal().isDisk()).isEmpty()) {
            measurement = Optional.empty();
        } else if (!areDirectoriesMeasured()) {
            return MEASUREMENT_POLL;
        }
        if (evicted.isEmpty() && due.isPresent()) {
            evicted = relieve(due.get());
        }
        // The next decision must see what these pods have freed.
        return !evicted.isEmpty() && pods.awaitTerminated(evicted, CLEANUP_WAIT)
                ? Duration.ofSeconds(1)
                : PERIOD;
    }

    /** The largest directory takes longest, and its pod would rank as if it were empty. */
    private boolean areDirectoriesMeasured() throws IOException, InterruptedException {
        if (measurement.isEmpty()) {
            BooleanSupplier ended = host.measureDirectories();
            var deadline = Deadline.in(MEASUREMENT_WAIT);
            measurement = Optional.of(() -> ended.getAsBoolean() || deadline.passed());
        }
        return measurement.orElseThrow().getAsBoolean();
    }

    private Optional<PressureTracker.Crossing> observe() throws IOException, InterruptedException {
        if (!config.thresholds().isEmpty()) {
            tracker.observe(host.nodeStats(), started.elapsed());
            host.reportPressure(tracker.conditions());
        }
        return tracker.findDue();
    }

    private List<Pod> evictOverLimit() throws IOException, InterruptedException {
        List<Pod> limited = pods.activePods().stream().filter(StorageLimits::applyTo).toList();
        if (limited.isEmpty()) {
            return List.of();
        }
        List<PodStats> usage = host.summary().pods();
        var evicted = new ArrayList<Pod>();
        for (Pod pod : limited) {
            Optional<String> exceeded =
                    usage.stream()
                            .filter(stats -> stats.uid().equals(pod.getMetadata().getUid()))
                            .findFirst()
                            .flatMap(stats -> StorageLimits.findExceeded(pod, stats));
            if (exceeded.isPresent()) {
                evict(pod, Termination.overLimit(exceeded.get()), "ephemeralpodfs.limit");
                evicted.add(pod);
            }
        }
        return evicted;
    }

    /** Evicts one pod, unless the node can free enough by itself. */
    private List<Pod> relieve(PressureTracker.Crossing first)
            throws IOException, InterruptedException {
        Signal signal = first.threshold().signal();
        host.warn("EvictionThresholdMet", "Attempting to reclaim " + signal.resource);
        Optional<PressureTracker.Crossing> due = Optional.of(first);
        if (signal.isDisk()) {
            reclaimDisk(signal);
            due = observe();
        }
        if (due.isEmpty()) {
            return List.of();
        }
        Threshold threshold = due.get().threshold();
        var victim = new EvictionPlan(due.get(), host.summary()).findVictim(pods.activePods());
        victim.ifPresent(found ->
                evict(
                        found.pod(),
                        Termination.underPressure(
                                found.message(), gracePeriod(threshold, found.pod())),
                        threshold.signal().flagName));
        return victim.map(EvictionPlan.Victim::pod).stream().toList();
    }

    private void reclaimDisk(Signal signal) throws IOException, InterruptedException {
        pods.removeTerminatedContainers();
        if (signal == Signal.IMAGE_FS
                || signal == Signal.IMAGE_FS_INODES
                || !EvictionPlan.hasSeparateImageFs(host.nodeStats())) {
            host.removeUnusedImages();
        }
    }

    private Duration gracePeriod(Threshold threshold, Pod pod) {
        if (threshold.isHard()) {
            return Duration.ZERO;
        }
        return config.maxPodGracePeriod().isNegative()
                ? PodPlan.gracePeriod(pod)
                : config.maxPodGracePeriod();
    }

    private void evict(Pod pod, Termination termination, String signal) {
        if (!pods.terminate(pod, termination)) {
            return;
        }
        context.events().warning(pod, termination.why().reason(), termination.why().message());
        context.metrics()
                .counter(MetricName.of("kubelet_evictions", "eviction_signal", signal))
                .inc();
        log.atWarn()
                .addKeyValue("pod", ObjectKey.of(pod))
                .addKeyValue("reason", termination.why().message())
                .log("evicting pod");
    }
}
