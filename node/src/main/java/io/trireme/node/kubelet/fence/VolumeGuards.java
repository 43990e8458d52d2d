package io.trireme.node.kubelet.fence;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.common.loop.BackgroundLoop;
import io.trireme.common.loop.Wakeup;
import io.trireme.node.NodeContext;
import io.trireme.node.kubelet.volume.Staging;
import io.trireme.node.kubelet.volume.VolumeFence;
import io.trireme.node.lease.LeaseHandover;
import io.trireme.node.task.Deadline;
import io.trireme.node.task.Tasks;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * The fence's work on volumes: it keeps the wanted guards current, and unstages the volumes of
 * expired pods. Each unstaging has its own thread, since it may hang until the reset.
 */
final class VolumeGuards implements VolumeFence, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(VolumeGuards.class);
    private static final Duration PERIOD = Duration.ofSeconds(1);
    private static final Duration IDLE = Duration.ofMinutes(10);
    private static final Duration POLL = Duration.ofMillis(50);

    /** In a shutdown, systemd sends the containers SIGTERM when it stops the agent. */
    private static final Duration SHUTDOWN_STOP_TIME = Duration.ofSeconds(5);

    private static final Duration SHUTDOWN_UNSTAGE_TIME = Duration.ofSeconds(8);

    private record Attempt(Deadline retry, String outcome) {}

    private final NodeGuard node;
    private final Enforcer enforcer;

    /** Guarded by itself. */
    private final FenceState state;

    private final Tasks selecting = new Tasks();
    private final Tasks unstaging = new Tasks();
    private final Wakeup selection = new Wakeup();
    private final Map<String, Pod> pods = new ConcurrentHashMap<>();
    private final Map<String, Attempt> attempts = new ConcurrentHashMap<>();

    /** The guards in the enforcer's file. */
    private volatile Set<String> published = Set.of();

    private ResetHistory history;

    VolumeGuards(NodeGuard node, Enforcer enforcer, FenceState state) {
        this.node = node;
        this.enforcer = enforcer;
        this.state = state;
    }

    /** Takes over the guards of an earlier agent, whose deadlines the state must have. */
    void start(NodeContext context, ResetHistory history) throws IOException {
        this.history = history;
        enforcer.guards().restore();
        published = enforcer.guards().uids();
        published.forEach(state::restoreGuard);
        var selector = new GuardSelector(context, node, enforcer.guards(), history);
        selecting.start(
                "fence-guards",
                () -> BackgroundLoop.repeat(() -> select(selector), PERIOD, selection));
    }

    void track(Pod pod) {
        if (pods.put(pod.getMetadata().getUid(), pod) == null) {
            selection.signal();
        }
    }

    /** Removes what is left of a pod that is no longer fenced. */
    void forget(String uid) throws IOException {
        attempts.remove(uid);
        Files.deleteIfExists(enforcer.diskFile(uid));
    }

    private Duration select(GuardSelector selector) throws IOException, InterruptedException {
        pods.keySet().removeIf(uid -> !locked(() -> state.covers(uid)));
        Map<String, Boolean> wanted = selector.select(Map.copyOf(pods));
        synchronized (state) {
            wanted.forEach(state::wantGuard);
        }
        if (!wanted.containsValue(true) && published.isEmpty()) {
            history.recordUnguarded(Uptime.millis());
        }
        return pods.isEmpty() && published.isEmpty() ? IDLE : PERIOD;
    }

    /** Starts the unstagings that are due, and gives the enforcer the guards. For its thread. */
    void supervise() throws IOException {
        for (String uid : locked(() -> state.dueForUnstage(Uptime.millis()))) {
            Attempt last = attempts.get(uid);
            if ((last == null || last.retry().passed())
                    && locked(() -> state.beginUnstage(uid, Uptime.millis()))) {
                unstaging.start("fence-unstage-" + uid, () -> unstage(uid));
            }
        }
        Set<String> guards = locked(() -> state.guards(Uptime.millis()));
        enforcer.guards().publish(guards);
        if (!guards.equals(published)) {
            log.atInfo().addKeyValue("uids", guards).log("pods guarded by the watchdog changed");
            published = guards;
        }
    }

    private void unstage(String uid) throws InterruptedException {
        Staging reached = Staging.STAGED;
        try {
            kill(uid);
            reached = node.volumes().unstage(uid);
            if (isNewOutcome(uid, reached.name()) || reached == Staging.UNSTAGED) {
                log.atInfo()
                        .addKeyValue("uid", uid)
                        .addKeyValue("state", reached)
                        .log("released a fenced pod's volumes");
            }
        } catch (IOException | RuntimeException e) {
            if (isNewOutcome(uid, e.toString())) {
                log.atWarn()
                        .addKeyValue("uid", uid)
                        .addKeyValue("guarded", published.contains(uid))
                        .addKeyValue("reason", e.toString())
                        .log("cannot release a fenced pod's volumes, will retry");
            }
        } finally {
            synchronized (state) {
                state.endUnstage(uid, reached);
            }
        }
    }

    private void kill(String uid) throws IOException, InterruptedException {
        for (var end = Deadline.in(PERIOD);
                !enforcer.killExpired(Map.of(uid, 0L)).isEmpty();
                end.sleep(POLL)) {
            if (end.passed()) {
                throw new IOException("a process of the pod survives SIGKILL");
            }
        }
    }

    private boolean isNewOutcome(String uid, String outcome) {
        Attempt last = attempts.put(uid, new Attempt(Deadline.in(PERIOD), outcome));
        return last == null || !last.outcome().equals(outcome);
    }

    /** Gives the guarded pods a moment to exit, and then ends the guards. */
    void shutDown() throws InterruptedException {
        var stopped = Deadline.in(SHUTDOWN_STOP_TIME);
        try {
            while (!stopped.passed() && enforcer.hasProcesses(published)) {
                stopped.sleep(POLL);
            }
        } catch (IOException e) {
            log.atWarn().setCause(e).log("cannot wait for the guarded pods to exit");
        }
        endGuards();
    }

    /** Ends the guards by unstaging their volumes, or else by a renewal that withdraws them. */
    void endGuards() throws InterruptedException {
        selecting.close();
        synchronized (state) {
            state.beginShutdown();
        }
        if (!awaitNoGuards(SHUTDOWN_UNSTAGE_TIME)) {
            log.atWarn()
                    .addKeyValue("uids", published)
                    .log("cannot unstage before the agent stops; these pods will not move");
        }
        synchronized (state) {
            state.withdrawGuards();
        }
        if (!awaitNoGuards(LeaseHandover.TIMEOUT)) {
            log.atError().log("cannot withdraw the guards; the watchdog may reset the machine");
            return;
        }
        try {
            history.recordUnguarded(Uptime.millis());
        } catch (IOException e) {
            log.atWarn().setCause(e).log("cannot record that this boot ends without a reset");
        }
    }

    private boolean awaitNoGuards(Duration timeout) throws InterruptedException {
        var end = Deadline.in(timeout);
        while (hasGuards() && !end.passed()) {
            end.sleep(POLL);
        }
        return !hasGuards();
    }

    boolean hasGuards() {
        return !published.isEmpty();
    }

    @Override
    public boolean mayStage(String podUid) {
        return locked(() ->
                !state.covers(podUid) || state.findObstacle(podUid, Uptime.millis()).isEmpty());
    }

    @Override
    public boolean isGuarded(String podUid) {
        return locked(() -> state.isGuarded(podUid));
    }

    @Override
    public Optional<Path> findDiskFile(String podUid) {
        return Optional.of(podUid)
                .filter(uid -> locked(() -> state.deadlines().containsKey(uid)))
                .map(enforcer::diskFile);
    }

    private <T> T locked(Supplier<T> work) {
        synchronized (state) {
            return work.get();
        }
    }

    @Override
    public void close() {
        selecting.close();
        unstaging.close();
    }
}
