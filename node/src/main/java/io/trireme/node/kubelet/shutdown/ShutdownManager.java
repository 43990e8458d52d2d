package io.trireme.node.kubelet.shutdown;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.common.loop.Wakeup;
import io.trireme.node.kubelet.pod.PodControl;
import io.trireme.node.kubelet.pod.PodPriority;
import io.trireme.node.kubelet.pod.Termination;
import io.trireme.node.task.Deadline;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** The termination of all pods before the machine shuts down: regular pods, then critical ones. */
public final class ShutdownManager {
    private static final Logger log = LoggerFactory.getLogger(ShutdownManager.class);

    /** For a signal that is sent before the subscription is in place. */
    private static final Duration POLL = Duration.ofMinutes(1);

    private static final Duration RELOAD_WAIT = Duration.ofSeconds(3);
    private static final Duration REPORT_WAIT = Duration.ofSeconds(3);

    private final ShutdownConfig config;
    private final Logind logind;
    private final PodControl pods;
    private final Consumer<Boolean> shuttingDown;

    /**
     * @param shuttingDown gets true before the first pod is terminated, and false if the shutdown
     *     is canceled
     */
    public ShutdownManager(
            ShutdownConfig config, Logind logind, PodControl pods, Consumer<Boolean> shuttingDown) {
        this.config = config;
        this.logind = logind;
        this.pods = pods;
        this.shuttingDown = shuttingDown;
    }

    /**
     * Holds the lock until a shutdown begins, terminates the pods, and returns if the shutdown is
     * canceled.
     *
     * @throws IOException if a program exits, for example when D-Bus restarts
     */
    public void guard() throws IOException, InterruptedException {
        ShutdownConfig periods = config.within(negotiateDelay());
        var signals = new Wakeup();
        try (var monitor = logind.subscribe(signals::signal)) {
            if (!logind.isShuttingDown()) {
                shuttingDown.accept(false);
            }
            try (var lock = logind.inhibit()) {
                var _ = lock.process().onExit().thenRun(signals::signal);
                awaitState(true, signals, List.of(monitor, lock));
                log.atInfo()
                        .addKeyValue("gracePeriod", periods.gracePeriod())
                        .log("node is shutting down");
                shuttingDown.accept(true);
                terminateAll(periods);
            }
            awaitState(false, signals, List.of(monitor));
            log.atInfo().log("node shutdown was canceled");
            shuttingDown.accept(false);
        }
    }

    private Duration negotiateDelay() throws IOException, InterruptedException {
        Duration delay = logind.delayMax();
        if (delay.compareTo(config.gracePeriod()) < 0) {
            logind.raiseDelayMax(config.gracePeriod());
            var reloaded = Deadline.in(RELOAD_WAIT);
            while (delay.compareTo(config.gracePeriod()) < 0 && !reloaded.passed()) {
                reloaded.sleep(Duration.ofMillis(200));
                delay = logind.delayMax();
            }
        }
        if (delay.compareTo(config.gracePeriod()) < 0) {
            log.atWarn()
                    .addKeyValue("InhibitDelayMaxSec", delay.toSeconds())
                    .log("logind's limit shortens --shutdown-grace-period");
        }
        return delay;
    }

    /**
     * Any local user can send a signal on the bus, so a signal only prompts a question to logind.
     */
    private void awaitState(boolean wanted, Wakeup signals, List<Logind.Program> needed)
            throws IOException, InterruptedException {
        while (logind.isShuttingDown() != wanted) {
            if (!needed.stream().allMatch(program -> program.process().isAlive())) {
                throw new IOException("systemd-inhibit or busctl has exited");
            }
            signals.await(POLL);
        }
    }

    private void terminateAll(ShutdownConfig periods) throws InterruptedException {
        List<Pod> all = pods.activePods();
        var byCritical =
                all.stream().collect(Collectors.partitioningBy(PodPriority::isSystemCritical));
        terminate(byCritical.get(false), periods.gracePeriod().minus(periods.criticalPods()));
        terminate(byCritical.get(true), periods.criticalPods());
        // Their controllers replace the pods at once if they learn of their end.
        boolean terminated = pods.awaitTerminated(all, REPORT_WAIT);
        boolean reported = pods.awaitReported(all, REPORT_WAIT);
        log.atInfo()
                .addKeyValue("pods", all.size())
                .addKeyValue("terminated", terminated)
                .addKeyValue("reported", reported)
                .log("releasing the shutdown lock");
    }

    private void terminate(List<Pod> group, Duration period) throws InterruptedException {
        group.forEach(pod -> pods.terminate(pod, Termination.forShutdown(period)));
        var _ = pods.awaitTerminated(group, period);
    }
}
