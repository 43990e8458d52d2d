package io.trireme.node.kubelet.runtime;

import com.codahale.metrics.MetricRegistry;
import com.codahale.metrics.Timer;

import io.trireme.client.metrics.MetricName;
import io.trireme.common.loop.Wakeup;
import io.trireme.node.cri.ContainerRuntime;
import io.trireme.node.cri.CriException;
import io.trireme.node.cri.v1.Cri;
import io.trireme.node.kubelet.pod.RuntimeFeatures;
import io.trireme.node.kubelet.pod.RuntimeLabels;
import io.trireme.node.task.Deadline;
import io.trireme.node.task.Tasks;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A watcher of the container runtime. It reports the pods whose sandboxes or containers changed
 * state, from the runtime's events where it has them and by comparing lists in any case.
 */
public final class RuntimeMonitor implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(RuntimeMonitor.class);
    private static final Duration RELIST_PERIOD = Duration.ofSeconds(1);
    private static final Duration RELIST_PERIOD_WITH_EVENTS = Duration.ofSeconds(5);
    private static final Duration STATUS_PERIOD = Duration.ofSeconds(5);

    /** A restart of the runtime is shorter, and must not make the node's pods unready. */
    private static final Duration DOWN_AFTER = Duration.ofSeconds(30);

    private final ContainerRuntime runtime;
    private final Timer relistDuration;
    private final Timer relistInterval;
    private final Tasks tasks = new Tasks();
    private final Wakeup relist = new Wakeup();
    private final AtomicLong sandboxFailures = new AtomicLong();
    private volatile RuntimeHealth health = RuntimeHealth.UNKNOWN;
    private volatile boolean followingEvents;

    /** By pod uid, the state of each sandbox and container by id. Replaced whole. */
    private volatile Map<String, Map<String, Enum<?>>> states = Map.of();

    /** The relist thread's. */
    private Deadline lastSuccess = Deadline.now();

    private Deadline nextStatus = Deadline.now();
    private boolean reachable = true;
    private boolean infoIsCurrent;

    public RuntimeMonitor(ContainerRuntime runtime, MetricRegistry metrics) {
        this.runtime = runtime;
        metrics.registerGauge(
                "kubelet_running_pods", () -> count(Cri.PodSandboxState.SANDBOX_READY));
        Map.of(
                        "created", Cri.ContainerState.CONTAINER_CREATED,
                        "running", Cri.ContainerState.CONTAINER_RUNNING,
                        "exited", Cri.ContainerState.CONTAINER_EXITED)
                .forEach((label, state) ->
                        metrics.registerGauge(
                                MetricName.of(
                                        "kubelet_running_containers", "container_state", label),
                                () -> count(state)));
        relistDuration = metrics.timer("kubelet_pleg_relist_duration_seconds");
        relistInterval = metrics.timer("kubelet_pleg_relist_interval_seconds");
    }

    /**
     * @param podChanged takes a pod's uid and must not block
     */
    public void start(Consumer<String> podChanged, Runnable healthChanged) {
        tasks.start("runtime-relist", () -> relistForever(podChanged, healthChanged));
        tasks.start("runtime-events", () -> followEvents(podChanged));
    }

    public RuntimeHealth health() {
        return health;
    }

    /** Records that a pod's sandbox did not start. Any thread may call it. */
    public void sandboxFailed() {
        sandboxFailures.incrementAndGet();
    }

    public long sandboxFailures() {
        return sandboxFailures.get();
    }

    /** The pods that had a ready sandbox or a container at the last list. */
    public Set<String> podUids() {
        return states.keySet();
    }

    /** As of the last list. */
    public boolean hasRunningContainer(String podUid) {
        return states.getOrDefault(podUid, Map.of())
                .containsValue(Cri.ContainerState.CONTAINER_RUNNING);
    }

    private long count(Enum<?> state) {
        return states.values().stream()
                .flatMap(pod -> pod.values().stream())
                .filter(state::equals)
                .count();
    }

    private void relistForever(Consumer<String> podChanged, Runnable healthChanged)
            throws InterruptedException {
        while (true) {
            RuntimeHealth before = health;
            Timer.Context interval = relistInterval.time();
            try (var _ = relistDuration.time()) {
                poll(podChanged);
            }
            if (!health.equals(before)) {
                healthChanged.run();
            }
            boolean quiet = followingEvents && reachable && health.problems().isEmpty();
            relist.await(quiet ? RELIST_PERIOD_WITH_EVENTS : RELIST_PERIOD);
            interval.close();
        }
    }

    private void poll(Consumer<String> podChanged) throws InterruptedException {
        try {
            RuntimeHealth current = health;
            if (!infoIsCurrent || nextStatus.passed() || !health.problems().isEmpty()) {
                RuntimeInfo info = infoIsCurrent ? health.info().orElseThrow() : readInfo();
                current = RuntimeHealth.of(info, runtime.status().getStatus());
                infoIsCurrent = true;
                nextStatus = Deadline.in(STATUS_PERIOD);
            }
            var before = states;
            states = list();
            // Only now: a runtime that reports its status but cannot list is not healthy.
            health = current;
            Stream.concat(before.keySet().stream(), states.keySet().stream())
                    .distinct()
                    .filter(uid -> !Objects.equals(before.get(uid), states.get(uid)))
                    .forEach(podChanged);
            if (!reachable) {
                log.atInfo().log("container runtime is reachable again");
            }
            reachable = true;
            lastSuccess = Deadline.now();
        } catch (CriException e) {
            if (reachable) {
                log.atWarn()
                        .addKeyValue("reason", e.getMessage())
                        .log("container runtime is unreachable");
            }
            reachable = false;
            infoIsCurrent = false;
            if (health.info().isEmpty() || lastSuccess.elapsed().compareTo(DOWN_AFTER) > 0) {
                health =
                        health.down(
                                e.kind() == CriException.Kind.DEADLINE_EXCEEDED
                                        ? "it does not respond"
                                        : e.description());
            }
        }
    }

    private RuntimeInfo readInfo() throws InterruptedException {
        var version = runtime.version();
        var status = runtime.status();
        return new RuntimeInfo(
                version.getRuntimeName(),
                version.getRuntimeVersion(),
                runtime.findCgroupDriver().equals(Optional.of(Cri.CgroupDriver.SYSTEMD)),
                runtime.isCdiDisabled(),
                RuntimeFeatures.of(version, status),
                status.getRuntimeHandlersList());
    }

    private Map<String, Map<String, Enum<?>>> list() throws InterruptedException {
        var pods = new HashMap<String, Map<String, Enum<?>>>();
        for (var sandbox : runtime.readySandboxes()) {
            add(pods, sandbox.getLabelsMap(), sandbox.getId(), sandbox.getState());
        }
        for (var container : runtime.containers(Map.of())) {
            add(pods, container.getLabelsMap(), container.getId(), container.getState());
        }
        return pods;
    }

    private static void add(
            Map<String, Map<String, Enum<?>>> pods,
            Map<String, String> labels,
            String id,
            Enum<?> state) {
        String uid = labels.get(RuntimeLabels.POD_UID);
        if (uid != null) {
            pods.computeIfAbsent(uid, _ -> new HashMap<>()).put(id, state);
        }
    }

    private void followEvents(Consumer<String> podChanged) throws InterruptedException {
        while (true) {
            Duration pause = RELIST_PERIOD;
            try {
                followingEvents = true;
                runtime.followEvents(event -> {
                    String uid = event.getPodSandboxStatus().getMetadata().getUid();
                    if (!uid.isEmpty()) {
                        podChanged.accept(uid);
                    }
                });
            } catch (CriException e) {
                log.atDebug()
                        .addKeyValue("reason", e.getMessage())
                        .log("cannot watch container events");
                if (e.kind() == CriException.Kind.UNIMPLEMENTED) {
                    pause = Duration.ofMinutes(5);
                }
            }
            followingEvents = false;
            relist.signal();
            Thread.sleep(pause);
        }
    }

    @Override
    public void close() {
        tasks.close();
    }
}
