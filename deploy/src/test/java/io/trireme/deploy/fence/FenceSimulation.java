package io.trireme.deploy.fence;

import static io.trireme.controllers.fence.FailoverObstacles.isProvenByExpiry;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.trireme.api.pod.VolumeProof;
import io.trireme.client.lease.FenceDeclaration;
import io.trireme.controllers.fence.Revocations;
import io.trireme.controllers.fence.SilenceState;
import io.trireme.node.kubelet.fence.FenceState;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * One node and the controller on virtual time, with the product's {@link FenceState}, {@link
 * SilenceState} and {@link FenceDeclaration}. Clocks drift, processes pause, crash and hand over,
 * the machine reboots and shuts down, unmounts hang, annotations and the setting change, and
 * messages are delayed or lost.
 */
final class FenceSimulation {
    /** A planted bug, which the simulation must find. */
    enum Bug {
        NONE,
        NODE_COUNTS_FROM_THE_RESPONSE,
        REVOCATION_HAS_NO_PRECONDITION,
        NODE_IGNORES_REVOCATIONS,
        REBOOT_FORGETS_THE_FENCED_PODS,
        LEADER_KEEPS_NO_MARGIN,
        LEADER_IGNORES_THE_DECLARED_TIME,
        HANDOVER_DOES_NOT_WAIT_FOR_THE_SERVER,
        NEXT_AGENT_DECLARES_THE_SHORT_TIME_AT_ONCE,
        NEXT_AGENT_DOES_NOT_WAIT_FOR_THE_ENFORCER,
        LEADER_TAKES_ANY_DETACH_FOR_A_PROOF(Harm.LATE_WRITE),
        WATCHDOG_STOPS_WITH_THE_PROCESSES(Harm.LATE_WRITE),
        NODE_PROMISES_BEFORE_THE_WATCHDOG_RUNS(Harm.LATE_WRITE),
        DECLARATION_OMITS_THE_WATCHDOG_TIMEOUT(Harm.LATE_WRITE),
        HUNG_UNMOUNT_COUNTS_AS_DONE(Harm.LATE_WRITE),
        NEXT_AGENT_FORGETS_THE_GUARDS(Harm.LATE_WRITE),
        NODE_STAGES_WITHOUT_A_DEADLINE(Harm.LATE_WRITE),
        LEASE_GOES_WITH_ITS_NODE(Harm.STRANDED_VOLUME),
        RENEWAL_ERASES_THE_PROOF(Harm.STRANDED_VOLUME),
        AGENT_NEVER_UNSTAGES(Harm.WRONG_RESET),
        SHUTDOWN_LEAVES_THE_WATCHDOG_RUNNING(Harm.WRONG_RESET);

        final Harm harm;

        Bug() {
            this(Harm.REVOKED_POD_RUNS);
        }

        Bug(Harm harm) {
            this.harm = harm;
        }
    }

    enum Harm {
        REVOKED_POD_RUNS,
        LATE_WRITE,
        WRONG_RESET,
        /** A guarded pod's volume waits for its node or for an operator. */
        STRANDED_VOLUME,
        NO_RECOVERY
    }

    private enum Fault {
        PARTITION,
        SLOW_NETWORK,
        AGENT_PAUSE,
        LEADER_PAUSE,
        NEW_LEADER,
        AGENT_CRASH,
        REBOOT,
        HANDOVER,
        ENFORCER_FILE_STALL,
        ANNOTATION,
        SETTING,
        STORAGE_LOSS,
        BUSY_WATCHDOG,
        SHUTDOWN,
        NODE_DELETION
    }

    /** Only {@link #ALL_FAULTS} may reset the machine. */
    enum Scenario {
        NO_VOLUMES,
        ALL_FAULTS,
        LOST_CONTROL_PLANE,
        MAINTENANCE;

        private List<Fault> faults() {
            return switch (this) {
                case NO_VOLUMES -> List.copyOf(EnumSet.range(Fault.PARTITION, Fault.ANNOTATION));
                case ALL_FAULTS -> List.of(Fault.values());
                case LOST_CONTROL_PLANE ->
                        List.of(
                                Fault.PARTITION,
                                Fault.SLOW_NETWORK,
                                Fault.LEADER_PAUSE,
                                Fault.NEW_LEADER);
                case MAINTENANCE ->
                        List.of(
                                Fault.HANDOVER,
                                Fault.SHUTDOWN,
                                Fault.NEW_LEADER,
                                Fault.ANNOTATION,
                                Fault.SETTING);
            };
        }
    }

    record Result(
            Optional<Harm> harm,
            int revocations,
            int volumesMoved,
            int resets,
            List<String> trace) {}

    private static final int TICK = 100;
    private static final int FAULTS_END = 600_000;
    private static final int END = FAULTS_END + 250_000;
    private static final int DELAY_MAX = 40_000;
    private static final int HANDOVER_TIMEOUT = 6_000;
    private static final int SHUTDOWN_STEP = 4_000;
    private static final int AWAY_MAX = 120_000;

    private static final class Pod {
        VolumeProof proof = VolumeProof.NOT_NEEDED;
        boolean exists = true;
        boolean revoked;

        /** Whether it was revoked with a guard, and its VolumeAttachment lacks that proof. */
        boolean awaitsRelease;

        /** As the node sees them. */
        boolean annotated = true;

        boolean seenGone;
        boolean running;
    }

    private final Scenario scenario;
    private final Bug bug;
    private final RandomGenerator random;
    private final TreeMap<Long, List<Runnable>> events = new TreeMap<>();
    private final Map<String, Pod> pods = new TreeMap<>();
    private final List<String> trace = new ArrayList<>();
    private long now;
    private int revocations;
    private int volumesMoved;
    private int resets;
    private int podsCreated;
    private Lease stored;
    private Set<String> storedProofs = Set.of();

    private final double nodeRate;
    private final int killDelay;
    private SimulatedVolumes volumes;
    private boolean nodeFence = true;
    private OptionalLong shutdownAt = OptionalLong.empty();
    private long bootedAt;
    private long partitionedUntil;
    private long nodeDeletedUntil;
    private long slowUntil;
    private long agentPausedUntil;
    private long enforcerFileStalledUntil;
    private OptionalLong exitAt = OptionalLong.empty();
    private FenceState agent = new FenceState(Duration.ZERO);
    private long attempt;
    private long nextAttemptAt;
    private Map<String, Long> enforcerDeadlines = Map.of();
    private Set<String> disk = Set.of();

    private final double controllerRate;
    private long controllerPausedUntil;
    private Lease cached;
    private FenceDeclaration cachedDeclaration = FenceDeclaration.NONE;
    private Optional<SilenceState> silence = Optional.empty();

    private FenceSimulation(long seed, Scenario scenario, Bug bug) {
        this.bug = bug;
        this.random = new SplittableRandom(seed);
        this.scenario = scenario;
        this.volumes = new SimulatedVolumes(bug, random);
        this.nodeRate = random.nextDouble(0.976, 1.024);
        this.controllerRate = random.nextDouble(0.976, 1.024);
        this.killDelay = random.nextInt(1800);
        this.stored = emptyLease();
        this.cached = stored;
    }

    static Result run(long seed, Scenario scenario, Bug bug) {
        var simulation = new FenceSimulation(seed, scenario, bug);
        Optional<Harm> harm = simulation.run();
        simulation.trace.add(simulation.now + ": " + FenceDeclaration.of(simulation.stored));
        return new Result(
                harm,
                simulation.revocations,
                simulation.volumesMoved,
                simulation.resets,
                simulation.trace);
    }

    private Optional<Harm> run() {
        for (; now < END; now += TICK) {
            while (!events.isEmpty() && events.firstKey() <= now) {
                events.pollFirstEntry().getValue().forEach(Runnable::run);
            }
            while (pods.values().stream().filter(pod -> pod.exists).count() < 2) {
                var pod = new Pod();
                if (scenario != Scenario.NO_VOLUMES && random.nextInt(4) > 0) {
                    pod.proof = VolumeProof.UNSTAGE_OR_RESET;
                }
                pods.put("pod-" + podsCreated++, pod);
            }
            if (now < FAULTS_END && random.nextInt(120) == 0) {
                injectFault();
            }
            stepEnforcer();
            if (now >= agentPausedUntil) {
                stepAgent();
            }
            if (now >= controllerPausedUntil) {
                stepController();
            }
            Optional<Harm> harm = findHarm();
            if (harm.isPresent()) {
                return harm;
            }
        }
        boolean recovered =
                pods.keySet().stream().allMatch(this::hasRecovered)
                        && FenceDeclaration.revokedIn(stored).isEmpty();
        return recovered ? Optional.empty() : Optional.of(Harm.NO_RECOVERY);
    }

    private Optional<Harm> findHarm() {
        for (var pod : pods.entrySet()) {
            if (pod.getValue().revoked && pod.getValue().running) {
                return Optional.of(Harm.REVOKED_POD_RUNS);
            }
            if (pod.getValue().revoked && volumes.isStaged(pod.getKey())) {
                return Optional.of(Harm.LATE_WRITE);
            }
            if (pod.getValue().awaitsRelease && !storedProofs.contains(pod.getKey())) {
                return Optional.of(Harm.STRANDED_VOLUME);
            }
        }
        return Optional.of(Harm.WRONG_RESET)
                .filter(_ -> resets > 0 && scenario != Scenario.ALL_FAULTS);
    }

    private boolean hasRecovered(String uid) {
        Pod pod = pods.get(uid);
        return pod.running
                && FenceDeclaration.of(stored).guarded().contains(uid)
                        == (pod.annotated && needsGuard(pod));
    }

    private boolean needsGuard(Pod pod) {
        return nodeFence && pod.proof == VolumeProof.UNSTAGE_OR_RESET;
    }

    private void injectFault() {
        if (scenario == Scenario.MAINTENANCE
                && (now < agentPausedUntil || exitAt.isPresent() || shutdownAt.isPresent())) {
            return;
        }
        int length = random.nextInt(scenario == Scenario.NO_VOLUMES ? DELAY_MAX : 2 * DELAY_MAX);
        long until = now + length;
        Fault fault = scenario.faults().get(random.nextInt(scenario.faults().size()));
        trace.add(now + ": " + fault + " until " + until);
        switch (fault) {
            case PARTITION -> partitionedUntil = until;
            case SLOW_NETWORK -> slowUntil = until;
            case AGENT_PAUSE -> agentPausedUntil = until;
            case LEADER_PAUSE -> controllerPausedUntil = until;
            case NEW_LEADER -> silence = Optional.empty();
            case AGENT_CRASH -> restartAgent(until);
            case REBOOT -> reboot(until);
            case HANDOVER -> beginHandover();
            case ENFORCER_FILE_STALL -> enforcerFileStalledUntil = until;
            case ANNOTATION -> {
                Pod pod = List.copyOf(pods.values()).get(random.nextInt(pods.size()));
                pod.annotated = !pod.annotated;
            }
            case SETTING -> nodeFence = random.nextInt(4) > 0;
            case STORAGE_LOSS -> {
                volumes.loseStorage(uptime() + length);
                partitionedUntil = random.nextBoolean() ? until : partitionedUntil;
            }
            case NODE_DELETION -> deleteNode(until);
            case BUSY_WATCHDOG -> volumes.occupyWatchdog(uptime() + 3L * length);
            case SHUTDOWN -> {
                agent.beginShutdown();
                shutdownAt = OptionalLong.of(now);
            }
        }
    }

    /** The deletion revokes the node's certificate, until the machine joins again. */
    private void deleteNode(long until) {
        nodeDeletedUntil = until;
        partitionedUntil = until;
        if (bug == Bug.LEASE_GOES_WITH_ITS_NODE) {
            store(emptyLease());
        }
    }

    /** Returns whether the agent has exited. The rest of the shutdown may outlast the watchdog. */
    private boolean stepShutdown(long elapsed) {
        if (elapsed >= SHUTDOWN_STEP) {
            agent.withdrawGuards();
        }
        if (volumes.hasGuards()
                && elapsed < 2 * SHUTDOWN_STEP
                && bug != Bug.SHUTDOWN_LEAVES_THE_WATCHDOG_RUNNING) {
            return false;
        }
        int rest = random.nextInt(2 * DELAY_MAX);
        restartAgent(now + rest + TICK);
        after(rest, () -> reboot(now));
        return true;
    }

    private void beginHandover() {
        agent.beginHandover(uptime());
        exitAt = OptionalLong.of(now + HANDOVER_TIMEOUT);
        if (bug == Bug.HANDOVER_DOES_NOT_WAIT_FOR_THE_SERVER) {
            agent.confirm(agent.prepare(Set.of(), uptime()));
        }
    }

    /** The next agent's first renewals are the delicate ones, so they often meet a partition. */
    private void exit() {
        boolean faulty = scenario != Scenario.MAINTENANCE;
        int away = random.nextInt(faulty && random.nextInt(4) == 0 ? AWAY_MAX : DELAY_MAX);
        trace.add(now + ": the agent exits for " + away + " with " + enforcerDeadlines);
        restartAgent(now + away);
        if (faulty && random.nextBoolean()) {
            after(
                    away + random.nextInt(1000),
                    () -> partitionedUntil = now + random.nextInt(DELAY_MAX));
        }
    }

    private void reboot(long until) {
        pods.values().forEach(pod -> pod.running = false);
        bootedAt = now;
        volumes = new SimulatedVolumes(bug, random);
        enforcerDeadlines = Map.of();
        if (bug == Bug.REBOOT_FORGETS_THE_FENCED_PODS) {
            disk = Set.of();
        }
        restartAgent(until);
    }

    private void restartAgent(long until) {
        attempt++;
        shutdownAt = OptionalLong.empty();
        exitAt = OptionalLong.empty();
        agentPausedUntil = until;
        agent = new FenceState(Duration.ZERO);
        enforcerDeadlines.forEach(agent::restore);
        volumes.handTo(agent);
        disk.forEach(uid -> agent.request(uid, uptime()));
    }

    private long uptime() {
        return (long) ((now - bootedAt) * nodeRate);
    }

    private void stepEnforcer() {
        enforcerDeadlines.forEach((uid, deadline) -> {
            if (deadline + killDelay <= uptime()) {
                kill(uid);
            }
        });
        if (volumes.stepWatchdog(enforcerDeadlines, uptime())) {
            trace.add(now + ": the watchdog resets the machine");
            resets++;
            reboot(now + random.nextInt(DELAY_MAX));
        }
    }

    private void kill(String uid) {
        if (pods.containsKey(uid)) {
            pods.get(uid).running = false;
        }
    }

    private void stepAgent() {
        pods.forEach(this::syncPod);
        pods.values().removeIf(pod -> pod.seenGone);
        // The kubelet's sweep of orphans.
        agent.deadlines().keySet().stream()
                .filter(uid -> !pods.containsKey(uid))
                .forEach(agent::end);
        volumes.unstageExpired(agent, uptime(), this::kill);
        if (now >= enforcerFileStalledUntil) {
            volumes.supervise(agent, uptime());
            enforcerDeadlines = agent.deadlines();
            disk = enforcerDeadlines.keySet();
            agent.enforce(enforcerDeadlines);
        } else if (bug == Bug.NEXT_AGENT_DOES_NOT_WAIT_FOR_THE_ENFORCER) {
            var believed = new TreeMap<>(agent.deadlines());
            believed.keySet().retainAll(disk);
            agent.enforce(believed);
        }
        if (shutdownAt.isPresent() && stepShutdown(now - shutdownAt.getAsLong())) {
            return;
        }
        if (exitAt.isPresent() && (agent.isHandedOver() || now >= exitAt.getAsLong())) {
            exit();
            return;
        }
        if (now >= partitionedUntil) {
            agent.revokedAndEnded().stream()
                    .filter(uid -> !pods.containsKey(uid))
                    .forEach(agent::forgetRevoked);
        }
        if (now >= nextAttemptAt) {
            renew();
        }
    }

    private void syncPod(String uid, Pod pod) {
        boolean connected = now >= partitionedUntil;
        if (!pod.exists && connected && random.nextInt(50) == 0) {
            pod.seenGone = true;
            agent.end(uid);
            return;
        }
        boolean _ = pod.annotated ? agent.request(uid, uptime()) : agent.withdraw(uid);
        agent.wantGuard(uid, needsGuard(pod));
        if (!pod.running
                && (!agent.covers(uid)
                        || (agent.findObstacle(uid, uptime()).isEmpty()
                                && connected
                                && pod.exists))) {
            pod.running = true;
        }
        if (pod.proof != VolumeProof.NOT_NEEDED
                && (pod.running || bug == Bug.NODE_STAGES_WITHOUT_A_DEADLINE)) {
            volumes.stage(uid);
        }
    }

    /** An attempt that times out is given up, but its request may still commit. */
    private void renew() {
        long own = ++attempt;
        nextAttemptAt = now + 3000;
        overNetwork(() -> {
            Lease read = stored;
            respond(own, () -> send(own, read));
        });
    }

    private void send(long own, Lease read) {
        Set<String> revoked =
                bug == Bug.NODE_IGNORES_REVOCATIONS ? Set.of() : FenceDeclaration.revokedIn(read);
        FenceState.Renewal renewal = agent.prepare(revoked, uptime());
        overNetwork(() -> {
            if (version(read) == version(stored) && now >= nodeDeletedUntil) {
                commit(
                        bug == Bug.NEXT_AGENT_DECLARES_THE_SHORT_TIME_AT_ONCE
                                ? withTime(renewal.declaration(), renewal.duration())
                                : renewal.declaration());
                respond(own, () -> confirm(renewal));
            }
        });
    }

    private void confirm(FenceState.Renewal renewal) {
        agent.confirm(
                bug == Bug.NODE_COUNTS_FROM_THE_RESPONSE
                        ? new FenceState.Renewal(
                                uptime(),
                                renewal.duration(),
                                renewal.declaration(),
                                renewal.withdrawn())
                        : renewal);
        nextAttemptAt = now + 1000;
    }

    private void stepController() {
        Instant steady = Instant.ofEpochMilli((long) (now * controllerRate));
        String version = cached.getMetadata().getResourceVersion();
        SilenceState seen =
                silence.orElse(SilenceState.begin(version, steady)).observe(version, steady);
        silence = Optional.of(seen);
        FenceDeclaration declaration = cachedDeclaration;
        Duration left =
                switch (bug) {
                    case LEADER_KEEPS_NO_MARGIN -> declaration.stopWithin().minus(seen.length());
                    case LEADER_IGNORES_THE_DECLARED_TIME ->
                            seen.untilStopped(withTime(declaration, FenceState.DURATION));
                    default -> seen.untilStopped(declaration);
                };
        List<String> movable = left.isPositive() ? List.of() : movable(declaration);
        if (!movable.isEmpty()) {
            Lease silent = cached;
            after(delay(), () -> revoke(silent, movable));
        }
        for (String uid : declaration.revoked()) {
            if (pods.containsKey(uid) && random.nextInt(20) == 0) {
                Pod pod = pods.get(uid);
                boolean proven = Revocations.guardedIn(cached).contains(uid);
                after(
                        delay(),
                        () -> {
                            pod.awaitsRelease &= !proven;
                            pod.exists = false;
                        });
            }
        }
    }

    private List<String> movable(FenceDeclaration declaration) {
        return declaration.pods().stream()
                .filter(pods::containsKey)
                .filter(uid ->
                        bug == Bug.LEADER_TAKES_ANY_DETACH_FOR_A_PROOF
                                || isProvenByExpiry(
                                        pods.get(uid).proof, uid, declaration.guarded()))
                .toList();
    }

    private static FenceDeclaration withTime(FenceDeclaration declaration, Duration stopWithin) {
        return new FenceDeclaration(
                stopWithin, declaration.pods(), declaration.revoked(), declaration.guarded());
    }

    private void revoke(Lease silent, List<String> uids) {
        if (version(silent) != version(stored) && bug != Bug.REVOCATION_HAS_NO_PRECONDITION) {
            return;
        }
        trace.add(now + ": revoked " + uids);
        revocations++;
        Lease next = copy(silent);
        Revocations.add(next, uids);
        store(next);
        for (String uid : uids.stream().filter(pods::containsKey).toList()) {
            Pod pod = pods.get(uid);
            pod.revoked = true;
            pod.awaitsRelease = FenceDeclaration.of(silent).guarded().contains(uid);
            volumesMoved += pod.awaitsRelease ? 1 : 0;
        }
    }

    private void commit(FenceDeclaration declaration) {
        Lease next = bug == Bug.RENEWAL_ERASES_THE_PROOF ? emptyLease() : copy(stored);
        declaration.writeTo(next);
        store(next);
    }

    private void store(Lease next) {
        next.getMetadata().setResourceVersion(Long.toString(version(stored) + 1));
        stored = next;
        storedProofs =
                FenceDeclaration.revokedIn(next).isEmpty() ? Set.of() : Revocations.guardedIn(next);
        after(delay(), () -> updateCache(next));
    }

    private void updateCache(Lease next) {
        if (version(next) > version(cached)) {
            cached = next;
            cachedDeclaration = FenceDeclaration.of(next);
        }
    }

    /** The node's wall clock stands still, since nothing may depend on it. */
    private static Lease emptyLease() {
        var lease = new Lease();
        lease.setMetadata(new ObjectMeta());
        lease.getMetadata().setResourceVersion("0");
        return lease;
    }

    private static Lease copy(Lease lease) {
        Lease copy = emptyLease();
        copy.getMetadata().getAnnotations().putAll(lease.getMetadata().getAnnotations());
        return copy;
    }

    private static long version(Lease lease) {
        return Long.parseLong(lease.getMetadata().getResourceVersion());
    }

    private void respond(long own, Runnable step) {
        overNetwork(() ->
                onAgent(() -> {
                    if (own == attempt) {
                        step.run();
                    }
                }));
    }

    private void onAgent(Runnable step) {
        if (now >= agentPausedUntil) {
            step.run();
        } else {
            after(TICK, () -> onAgent(step));
        }
    }

    private void overNetwork(Runnable delivery) {
        if (now >= partitionedUntil) {
            after(delay(), delivery);
        }
    }

    private long delay() {
        return random.nextInt(now < slowUntil && random.nextBoolean() ? DELAY_MAX : 2 * TICK);
    }

    private void after(long delay, Runnable event) {
        events.computeIfAbsent(now + delay, _ -> new ArrayList<>()).add(event);
    }
}
