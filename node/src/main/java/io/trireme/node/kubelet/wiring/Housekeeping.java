package io.trireme.node.kubelet.wiring;

import io.trireme.common.loop.BackgroundLoop;
import io.trireme.common.loop.Step;
import io.trireme.common.loop.Wakeup;
import io.trireme.node.NodeContext;
import io.trireme.node.cri.ContainerRuntime;
import io.trireme.node.cri.CriException;
import io.trireme.node.kubelet.KubeletPolicy;
import io.trireme.node.kubelet.eviction.EvictionManager;
import io.trireme.node.kubelet.image.ImageArchives;
import io.trireme.node.kubelet.image.ImageCollector;
import io.trireme.node.kubelet.image.NodeEvents;
import io.trireme.node.kubelet.image.RegistryHosts;
import io.trireme.node.kubelet.pod.NodeState;
import io.trireme.node.kubelet.shutdown.Logind;
import io.trireme.node.kubelet.shutdown.ShutdownManager;
import io.trireme.node.kubelet.stats.NodeStatistics;
import io.trireme.node.kubelet.stats.NodeStats;
import io.trireme.node.kubelet.stats.Summary;
import io.trireme.node.kubelet.status.NodeStatusReporter;
import io.trireme.node.kubelet.worker.PodWorkers;
import io.trireme.node.lease.LeaseHandover;
import io.trireme.node.lease.LeaseTiming;
import io.trireme.node.task.Deadline;
import io.trireme.node.task.Tasks;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.function.BooleanSupplier;

/** The threads that look after the machine: eviction, its images and node shutdown. */
final class Housekeeping implements EvictionManager.Host, NodeEvents, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Housekeeping.class);
    private static final Duration IMAGE_GC_PERIOD = Duration.ofMinutes(5);
    private static final Duration RETRY = Duration.ofSeconds(10);
    private static final Duration ARCHIVES_WAIT = Duration.ofSeconds(1);

    /** After this time a pod that cannot be synced does not hold up evictions. */
    private static final Duration START_GRACE = Duration.ofMinutes(2);

    private final KubeletPolicy policy;
    private final NodeContext context;
    private final PodWorkers workers;
    private final NodeStatusReporter reporter;
    private final NodeStatistics stats;
    private final ImageCollector images;
    private final Optional<ImageArchives> archives;
    private final Optional<RegistryHosts> registries;
    private final Tasks tasks = new Tasks();
    private final Deadline startGrace = Deadline.in(START_GRACE);

    Housekeeping(
            KubeletPolicy policy,
            NodeContext context,
            ContainerRuntime runtime,
            PodWorkers workers,
            NodeStatusReporter reporter,
            NodeStatistics stats) {
        this.policy = policy;
        this.context = context;
        this.workers = workers;
        this.reporter = reporter;
        this.stats = stats;
        this.archives =
                policy.imageFiles()
                        .archiveDirectory()
                        .map(path ->
                                new ImageArchives(
                                        path,
                                        runtime,
                                        workers.pullRecords(),
                                        this,
                                        workers::imagesChanged));
        this.registries =
                policy.imageFiles()
                        .registryConfig()
                        .map(path -> new RegistryHosts(path, runtime, this));
        this.images =
                new ImageCollector(
                        policy.imageGc(),
                        runtime,
                        workers::pods,
                        () -> archives.map(ImageArchives::names).orElse(Set.of()),
                        context.metrics(),
                        Deadline.now()::elapsed);
    }

    void start() {
        var eviction = new EvictionManager(policy.eviction(), context, workers.control(), this);
        repeat("eviction", eviction::check);
        repeat("pull-records", workers.pullRecords()::sync);
        archives.ifPresent(present -> repeat("image-archives", present::sync));
        registries.ifPresent(present -> repeat("registry-hosts", present::sync));
        if (policy.imageGc().highPercent() < 100 || policy.imageGc().maximumAge().isPositive()) {
            repeat("image-gc", this::collectImages);
        }
        if (policy.shutdown().gracePeriod().isZero()) {
            return;
        }
        if (!Logind.systemdRuns()) {
            log.atWarn().log("--shutdown-grace-period has no effect: systemd is not running");
            return;
        }
        var shutdown =
                new ShutdownManager(
                        policy.shutdown(),
                        new Logind(List.of(), Logind.DROP_IN),
                        workers.control(),
                        this::shuttingDown);
        repeat(
                "node-shutdown",
                () -> {
                    shutdown.guard();
                    return Duration.ZERO;
                });
    }

    private void repeat(String name, Step step) {
        tasks.start(name, () -> BackgroundLoop.repeat(step, RETRY, new Wakeup()));
    }

    private Duration collectImages() throws IOException, InterruptedException {
        if (!knowsArchives()) {
            return ARCHIVES_WAIT;
        }
        // The images of pods that are not listed yet would count as unused.
        if (workers.awaitSynced(RETRY)) {
            images.collect(nodeStats().imageFs())
                    .ifPresent(message -> warn("FreeDiskSpaceFailed", message));
        }
        return IMAGE_GC_PERIOD;
    }

    private boolean knowsArchives() {
        return archives.map(ImageArchives::hasSynced).orElse(true);
    }

    /** A machine that shuts down gets no time for a restart, so its pods move soon. */
    private void handOver() throws InterruptedException {
        boolean fenced = !workers.fence().podUids().isEmpty();
        boolean fast = !LeaseTiming.of(reporter.node()).equals(LeaseTiming.STANDARD);
        if (!(fenced || fast)) {
            return;
        }
        if (Logind.systemdRuns() && new Logind(List.of(), Logind.DROP_IN).isSystemStopping()) {
            workers.fence().shutDown();
            return;
        }
        var deadline = Deadline.in(LeaseHandover.TIMEOUT);
        reporter.handover().begin();
        reporter.wakeLease();
        if (fenced) {
            workers.fence().handOver();
        }
        if (fast && !reporter.handover().await(deadline.left())) {
            log.atWarn()
                    .log(
                            "cannot announce the restart; pods are evicted unless an agent returns in time");
        }
    }

    private void shuttingDown(boolean value) {
        reporter.update(state -> new NodeState(state.pressure(), value));
        if (!value) {
            workers.restartStaticPods();
        }
    }

    @Override
    public NodeStats nodeStats() throws IOException, InterruptedException {
        return stats.node();
    }

    @Override
    public Summary summary() throws IOException, InterruptedException {
        return stats.summary();
    }

    @Override
    public boolean awaitPods() throws InterruptedException {
        return startGrace.passed() || workers.awaitSynced(RETRY);
    }

    @Override
    public BooleanSupplier measureDirectories() throws IOException, InterruptedException {
        return stats.measureDirectories();
    }

    @Override
    public void removeUnusedImages() throws InterruptedException {
        try {
            if (knowsArchives()) {
                images.removeAllUnused();
            }
        } catch (CriException e) {
            warn("ImageGCFailed", e.getMessage());
        }
    }

    @Override
    public void reportPressure(SortedSet<String> conditions) {
        reporter.update(state -> new NodeState(conditions, state.shuttingDown()));
    }

    @Override
    public void inform(String reason, String message) {
        context.events().normal(reporter.node(), reason, message);
    }

    @Override
    public void warn(String reason, String message) {
        context.events().warning(reporter.node(), reason, message);
    }

    /** Call it while the reporter still renews the Lease. */
    @Override
    public void close() {
        tasks.close();
        try {
            handOver();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
