package io.trireme.node.kubelet.probe;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Probe;
import io.trireme.client.events.EventRecorder;
import io.trireme.common.loop.Wakeup;
import io.trireme.node.kubelet.cgroup.PodPauses;
import io.trireme.node.kubelet.pod.ProbeKind;
import io.trireme.node.kubelet.pod.ProbeState;
import io.trireme.node.task.Deadline;
import io.trireme.node.task.Tasks;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;

/** The probes of one running container. The startup probe runs first, then the other two. */
public final class ContainerProber implements AutoCloseable {
    /** The runtime returns up to 16 MiB of output for each. */
    static final int POD_EXECS_MAX = 8;

    /** The things that all probers of a pod share. */
    public record Parts(Checks checks, EventRecorder events, Wakeup worker, Semaphore execs) {
        public Parts(Checks checks, EventRecorder events, Wakeup worker) {
            this(checks, events, worker, new Semaphore(POD_EXECS_MAX, true));
        }
    }

    private final Parts parts;
    private final Pod pod;
    private final EventRecorder events;
    private final CheckTarget target;
    private final Deadline startedAt;
    private final Tasks tasks = new Tasks();
    private volatile boolean started;
    private volatile boolean ready;
    private volatile Optional<ProbeKind> failed = Optional.empty();
    private volatile boolean terminating;
    private volatile boolean closed;

    public ContainerProber(
            Parts parts, Pod pod, String fieldPath, CheckTarget target, Deadline startedAt) {
        this.parts = parts;
        this.pod = pod;
        this.events = parts.events().forField(fieldPath);
        this.target = target;
        this.startedAt = startedAt;
    }

    /**
     * @param reported the state before a restart of the agent, so that endpoints do not flap
     */
    public void start(ProbeState reported) {
        ready = reported.ready();
        Optional<Probe> startup =
                ProbeKind.STARTUP.of(target.spec()).filter(_ -> !reported.started());
        if (startup.isPresent()) {
            tasks.start("startup-probe", () -> run(ProbeKind.STARTUP, startup.get()));
        } else {
            startupSucceeded();
        }
    }

    public ProbeState state() {
        return new ProbeState(started, started && ready && failed.isEmpty(), failed);
    }

    /** Ends the startup and liveness probes: a container that is shutting down may fail them. */
    public void podIsTerminating() {
        terminating = true;
    }

    private void startupSucceeded() {
        if (ProbeKind.READINESS.of(target.spec()).isEmpty()) {
            ready = true;
        }
        started = true;
        for (var kind : List.of(ProbeKind.LIVENESS, ProbeKind.READINESS)) {
            kind.of(target.spec()).ifPresent(probe -> tasks.start("probe", () -> run(kind, probe)));
        }
    }

    private void run(ProbeKind kind, Probe probe) throws InterruptedException {
        var period = Duration.ofSeconds(requireNonNullElse(probe.getPeriodSeconds(), 10));
        var streak = new ProbeStreak(probe);
        Thread.sleep(
                Duration.ofSeconds(requireNonNullElse(probe.getInitialDelaySeconds(), 0))
                        .minus(startedAt.elapsed()));
        var quickRetries = new QuickRetries(period);
        while (kind == ProbeKind.READINESS || !terminating) {
            var next = Deadline.in(period);
            CheckResult result = check(probe);
            boolean quiet = kind == ProbeKind.READINESS && !ready && quickRetries.retry(result);
            if (quiet) {
                Thread.sleep(quickRetries.pause());
                continue;
            }
            count(kind, result, period.minus(next.left()));
            report(kind, result);
            Optional<Boolean> healthy = streak.add(result.outcome());
            if (healthy.isPresent() && !apply(kind, healthy.get())) {
                return;
            }
            Thread.sleep(next.left());
        }
    }

    /** A probe that a pause of the pod has failed is repeated. */
    private CheckResult check(Probe probe) throws InterruptedException {
        PodPauses pauses = parts.checks().pauses();
        String uid = pod.getMetadata().getUid();
        while (true) {
            var began = Deadline.now();
            if (!pauses.wasPaused(uid, began)) {
                CheckResult result = checkOnce(probe);
                if (result.outcome() == CheckResult.Outcome.SUCCESS
                        || !pauses.wasPaused(uid, began)) {
                    return result;
                }
            }
            Thread.sleep(100);
        }
    }

    private CheckResult checkOnce(Probe probe) throws InterruptedException {
        if (probe.getExec() == null) {
            return parts.checks().probe(probe, target);
        }
        parts.execs().acquire();
        try {
            return parts.checks().probe(probe, target);
        } finally {
            parts.execs().release();
        }
    }

    private void count(ProbeKind kind, CheckResult result, Duration took) {
        parts.checks().metrics().record(pod, target, kind, result, took);
        if (closed) {
            parts.checks().metrics().remove(target.containerId());
        }
    }

    private void report(ProbeKind kind, CheckResult result) {
        switch (result.outcome()) {
            case SUCCESS -> {
                if (!result.message().isEmpty()) {
                    events.warning(
                            pod,
                            "ProbeWarning",
                            kind.title() + " probe warning: " + result.message());
                }
            }
            case FAILURE ->
                    events.warning(
                            pod, "Unhealthy", kind.title() + " probe failed: " + result.message());
            case UNKNOWN ->
                    events.warning(
                            pod,
                            "Unhealthy",
                            kind.title()
                                    + " probe errored and resulted in unknown state: "
                                    + result.message());
        }
    }

    /** Returns whether the probe goes on. */
    private boolean apply(ProbeKind kind, boolean healthy) {
        ProbeState before = state();
        if (kind == ProbeKind.READINESS) {
            ready = healthy;
        } else if (!healthy) {
            failed = Optional.of(kind);
        } else if (kind == ProbeKind.STARTUP) {
            startupSucceeded();
        }
        if (!state().equals(before)) {
            parts.worker().signal();
        }
        return kind == ProbeKind.READINESS || (kind == ProbeKind.LIVENESS && healthy);
    }

    @Override
    public void close() {
        closed = true;
        tasks.cancel();
        parts.checks().metrics().remove(target.containerId());
    }
}
