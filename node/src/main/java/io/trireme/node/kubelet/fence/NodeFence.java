package io.trireme.node.kubelet.fence;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.trireme.client.ListOptions;
import io.trireme.client.lease.FenceDeclaration;
import io.trireme.common.loop.BackgroundLoop;
import io.trireme.common.loop.Wakeup;
import io.trireme.node.NodeContext;
import io.trireme.node.kubelet.volume.VolumeFence;
import io.trireme.node.lease.LeaseExtension;
import io.trireme.node.lease.LeaseHandover;
import io.trireme.node.lease.LeaseHolder;
import io.trireme.node.lease.LeaseTiming;
import io.trireme.node.task.Deadline;
import io.trireme.node.task.Tasks;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

/** The fence of one node. Closing it leaves the enforcer running. */
public final class NodeFence implements LeaseExtension, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(NodeFence.class);
    private static final Duration RENEW_PERIOD = Duration.ofSeconds(1);
    private static final Duration RENEW_TIMEOUT = Duration.ofSeconds(3);

    /** A renewal after a failure reads the Lease first, and its node may only be slow. */
    private static final Duration RENEW_AGAIN_TIMEOUT = Duration.ofSeconds(6);

    private static final Duration TICK = Duration.ofMillis(250);
    private static final Duration RETRY = Duration.ofSeconds(1);
    private static final Duration IDLE = Duration.ofDays(1);
    private static final Duration HANDOVER_POLL = Duration.ofMillis(20);

    /** On the Lease: the wait for another boot that is left, so that it outlasts this agent. */
    private static final String WAIT_ANNOTATION = "trireme.io/fence-wait-millis";

    private final NodeContext context;
    private final FencedPodsFile file;
    private final Path resetsFile;
    private final Enforcer enforcer;
    private final VolumeGuards guards;
    private final Runnable renewNow;
    private final Tasks tasks = new Tasks();
    private final Wakeup supervision = new Wakeup();
    private final Wakeup records = new Wakeup();

    /** Guarded by itself. */
    private final FenceState state;

    private volatile String boot = "";
    private volatile boolean observed;
    private volatile boolean unconfirmed;
    private volatile Set<String> onDisk = Set.of();
    private volatile Optional<String> diskProblem = Optional.empty();

    /**
     * @param root the kubelet's directory
     * @param renewNow has the Lease renewed without delay
     */
    public NodeFence(
            NodeContext context, Path root, Enforcer enforcer, NodeGuard node, Runnable renewNow) {
        this.context = context;
        this.file = new FencedPodsFile(root.resolve("fenced-pods"));
        this.enforcer = enforcer;
        this.renewNow = renewNow;
        this.state = new FenceState(enforcer.watchdogTimeout());
        this.resetsFile = root.resolve("fence-resets");
        this.guards = new VolumeGuards(node, enforcer, state);
    }

    public VolumeFence forVolumes() {
        return guards;
    }

    /** Takes over the pods of an earlier agent. Call it before the first worker or renewal. */
    public void start() {
        try {
            boot = LeaseHolder.thisBoot();
            onDisk = file.read();
            enforcer.readDeadlines().forEach(state::restore);
            onDisk.forEach(uid -> state.request(uid, Uptime.millis()));
            guards.start(context, new ResetHistory(resetsFile, boot));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the fenced pods: " + e.getMessage(), e);
        }

        tasks.start("fence", () -> BackgroundLoop.repeat(this::supervise, TICK, supervision));
        tasks.start("fence-records", () -> BackgroundLoop.repeat(this::record, RETRY, records));
    }

    /** The uids of the fenced pods, including those that were deleted while the agent was down. */
    public Set<String> podUids() {
        return locked(state::deadlines).keySet();
    }

    /**
     * Gets the fenced pods the time for a restart of the agent. The Lease must still be renewed
     * during the call. If no server confirms a renewal, the guarded pods stop and the others keep
     * their deadlines.
     */
    public void handOver() throws InterruptedException {

        synchronized (state) {
            state.beginHandover(Uptime.millis());
        }
        renewNow.run();
        var end = Deadline.in(LeaseHandover.TIMEOUT);
        while (!locked(state::isHandedOver) && !end.passed()) {
            end.sleep(HANDOVER_POLL);
        }
        if (locked(state::isHandedOver)) {
            log.atInfo()
                    .addKeyValue("seconds", FenceState.HANDOVER_DURATION.toSeconds())
                    .log("fenced pods run on while the agent is away");
        } else {
            log.atWarn()
                    .addKeyValue("seconds", FenceState.DURATION.toSeconds())
                    .log(
                            "cannot extend the Lease; fenced pods stop unless an agent renews it in time");
        }
        // A guard that no renewal has withdrawn would reset the machine.
        guards.endGuards();
    }

    /**
     * Stops the watchdog before the machine shuts down. The Lease must still be renewed during the
     * call.
     */
    public void shutDown() throws InterruptedException {
        guards.shutDown();
    }

    void request(Pod pod) {
        change(() -> state.request(pod.getMetadata().getUid(), Uptime.millis()));
        guards.track(pod);
    }

    void withdraw(String uid) {
        change(() -> state.withdraw(uid));
    }

    void end(String uid) {
        change(() -> state.end(uid));
    }

    private void change(Supplier<Boolean> change) {
        if (locked(change)) {
            supervision.signal();
            records.signal();
            renewNow.run();
        }
    }

    boolean covers(String uid) {
        return locked(() -> state.covers(uid));
    }

    Optional<String> findObstacle(String uid) {
        return enforcer.findProblem()
                .or(() -> diskProblem.filter(_ -> !onDisk.contains(uid)))
                .or(() -> locked(() -> state.findObstacle(uid, Uptime.millis())));
    }

    @Override
    public LeaseTiming adjust(LeaseTiming timing) {
        return locked(state::isEmpty) || timing.period().compareTo(RENEW_PERIOD) <= 0
                ? timing
                : new LeaseTiming(
                        timing.duration(),
                        RENEW_PERIOD,
                        unconfirmed ? RENEW_AGAIN_TIMEOUT : RENEW_TIMEOUT);
    }

    /**
     * A reboot looks like a copy of the machine, whose original may still run the declared pods.
     */
    @Override
    public void observe(Lease stored) {
        boolean otherBoot =
                LeaseHolder.find(stored).filter(holder -> !holder.boot().equals(boot)).isPresent();
        if (observed && !otherBoot) {
            return;
        }
        observed = true;
        String left = stored.getMetadata().getAnnotations().getOrDefault(WAIT_ANNOTATION, "");
        long millis = left.matches("[0-9]{1,9}") ? Long.parseLong(left) : 0;
        FenceDeclaration declaration = FenceDeclaration.of(stored);
        if (otherBoot && !declaration.pods().isEmpty()) {
            millis = Math.max(millis, declaration.stoppedAfter().toMillis());
        }
        synchronized (state) {
            state.waitForOtherBoot(Uptime.millis() + millis);
        }
    }

    @Override
    public Runnable prepare(Lease lease) {
        long wait = locked(() -> state.otherBootMillisLeft(Uptime.millis()));
        lease.getMetadata()
                .getAnnotations()
                .compute(WAIT_ANNOTATION, (_, _) -> wait > 0 ? Long.toString(wait) : null);
        Set<String> revoked = FenceDeclaration.revokedIn(lease);
        if (revoked.isEmpty() && locked(state::isEmpty)) {
            FenceDeclaration.NONE.writeTo(lease);
            return () -> {};
        }
        FenceState.Renewal renewal = locked(() -> state.prepare(revoked, Uptime.millis()));
        renewal.declaration().writeTo(lease);
        unconfirmed = true;
        return () -> {
            unconfirmed = false;
            synchronized (state) {
                state.confirm(renewal);
            }
            supervision.signal();
            records.signal();
        };
    }

    /** Uses neither the disk nor the API, so that nothing can hold it up. */
    private Duration supervise() throws IOException {
        SortedMap<String, Long> deadlines = locked(state::deadlines);
        if (deadlines.isEmpty() && !enforcer.isStarted()) {
            return IDLE;
        }
        var enforced = new TreeMap<String, Long>();
        var armed = GuardFiles.Armed.NONE;
        try {
            // The agent kills too, in case the enforcer has just failed.
            for (String uid : enforcer.killExpired(deadlines)) {
                log.atWarn().addKeyValue("uid", uid).log("killed a fenced pod: its lease expired");
            }
            guards.supervise();
            enforcer.supervise(deadlines).forEach(uid -> enforced.put(uid, deadlines.get(uid)));
            enforced.keySet().retainAll(onDisk);
            armed = enforcer.guards().readArmed();
        } finally {
            acknowledge(enforced, armed);
        }
        return TICK;
    }

    private void acknowledge(SortedMap<String, Long> enforced, GuardFiles.Armed armed) {
        boolean added;
        synchronized (state) {
            added = state.enforce(enforced);
            added |= state.arm(armed.uids(), armed.timeout());
        }
        if (added) {
            renewNow.run();
        }
    }

    private Duration record() throws IOException, InterruptedException {
        Set<String> uids = podUids();
        if (!uids.equals(onDisk) || diskProblem.isPresent()) {
            write(uids);
        }
        SortedSet<String> ended = locked(state::revokedAndEnded);
        if (!ended.isEmpty()) {
            forgetRevokedIfGone(ended);
        }
        return IDLE;
    }

    private void write(Set<String> uids) throws IOException {
        for (String uid : onDisk) {
            if (!uids.contains(uid)) {
                guards.forget(uid);
            }
        }
        // A write that fails may still take effect.
        var kept = new TreeSet<>(onDisk);
        kept.retainAll(uids);
        onDisk = kept;
        try {
            file.write(uids);
        } catch (IOException e) {
            diskProblem = Optional.of("cannot record the fenced pods: " + e);
            throw e;
        }
        diskProblem = Optional.empty();
        onDisk = uids;
        supervision.signal();
    }

    private void forgetRevokedIfGone(Set<String> uids) throws InterruptedException {
        // No informer has this selector, so no saved or cached list can stand in for the server's.
        String unfinished =
                "spec.nodeName="
                        + context.nodeName()
                        + ",status.phase!=Failed,status.phase!=Succeeded";
        context.client()
                .resource(Pod.class)
                .list("", new ListOptions("", unfinished, 0, ""))
                .items()
                .forEach(pod -> uids.remove(pod.getMetadata().getUid()));
        synchronized (state) {
            uids.forEach(state::forgetRevoked);
        }
        if (!uids.isEmpty()) {
            renewNow.run();
        }
    }

    private <T> T locked(Supplier<T> work) {
        synchronized (state) {
            return work.get();
        }
    }

    @Override
    public void close() {
        tasks.close();
        guards.close();
    }
}
