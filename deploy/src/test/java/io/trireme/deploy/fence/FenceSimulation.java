package io.trireme.deploy.fence;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.trireme.client.lease.FenceDeclaration;
import io.trireme.controllers.fence.SilenceState;
import io.trireme.node.kubelet.fence.FenceState;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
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
 * the machine reboots, annotations change, and messages are delayed or lost.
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
        NEXT_AGENT_DOES_NOT_WAIT_FOR_THE_ENFORCER
    }

    record Result(Optional<String> violation, int revocations, int starts, List<String> trace) {}

    private static final int TICK = 100;
    private static final int FAULTS_END = 600_000;
    private static final int END = FAULTS_END + 250_000;
    private static final int DELAY_MAX = 40_000;
    private static final int HANDOVER_TIMEOUT = 6_000;
    private static final int AWAY_MAX = 120_000;

    private static final class Pod {
        boolean exists = true;
        boolean revoked;

        /** As the node sees them. */
        boolean annotated = true;

        boolean seenGone;
        boolean running;
    }

    private final Bug bug;
    private final RandomGenerator random;
    private final TreeMap<Long, List<Runnable>> events = new TreeMap<>();
    private final Map<String, Pod> pods = new TreeMap<>();
    private final List<String> trace = new ArrayList<>();
    private long now;
    private int revocations;
    private int starts;
    private int podsCreated;
    private Lease stored;

    private final double nodeRate;
    private final int killDelay;
    private long bootedAt;
    private long partitionedUntil;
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
    private Optional<SilenceState> silence = Optional.empty();

    private FenceSimulation(long seed, Bug bug) {
        this.bug = bug;
        this.random = new SplittableRandom(seed);
        this.nodeRate = random.nextDouble(0.976, 1.024);
        this.controllerRate = random.nextDouble(0.976, 1.024);
        this.killDelay = random.nextInt(1800);
        this.stored = lease(0, FenceDeclaration.NONE);
        this.cached = stored;
    }

    static Result run(long seed, Bug bug) {
        var simulation = new FenceSimulation(seed, bug);
        Optional<String> violation = simulation.run();
        return new Result(violation, simulation.revocations, simulation.starts, simulation.trace);
    }

    private Optional<String> run() {
        for (; now < END; now += TICK) {
            while (!events.isEmpty() && events.firstKey() <= now) {
                events.pollFirstEntry().getValue().forEach(Runnable::run);
            }
            while (pods.values().stream().filter(pod -> pod.exists).count() < 2) {
                pods.put("pod-" + podsCreated++, new Pod());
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
            for (var pod : pods.entrySet()) {
                if (pod.getValue().revoked && pod.getValue().running) {
                    return Optional.of(
                            pod.getKey() + " runs at " + now + " ms, although it is revoked");
                }
            }
        }
        return pods.values().stream().allMatch(pod -> pod.running)
                        && FenceDeclaration.revokedIn(stored).isEmpty()
                ? Optional.empty()
                : Optional.of("no recovery after the last fault: " + FenceDeclaration.of(stored));
    }

    private void injectFault() {
        long until = now + random.nextInt(DELAY_MAX);
        int fault = random.nextInt(10);
        trace.add(now + ": fault " + fault + " until " + until);
        switch (fault) {
            case 0 -> partitionedUntil = until;
            case 1 -> slowUntil = until;
            case 2 -> agentPausedUntil = until;
            case 3 -> controllerPausedUntil = until;
            case 4 -> silence = Optional.empty(); // a new leader
            case 5 -> restartAgent(until);
            case 6 -> reboot(until);
            case 7 -> beginHandover();
            case 8 -> enforcerFileStalledUntil = until;
            default -> {
                Pod pod = List.copyOf(pods.values()).get(random.nextInt(pods.size()));
                pod.annotated = !pod.annotated;
            }
        }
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
        int away = random.nextInt(random.nextInt(4) == 0 ? AWAY_MAX : DELAY_MAX);
        trace.add(now + ": the agent exits for " + away + " with " + enforcerDeadlines);
        restartAgent(now + away);
        if (random.nextBoolean()) {
            after(
                    away + random.nextInt(1000),
                    () -> partitionedUntil = now + random.nextInt(DELAY_MAX));
        }
    }

    private void reboot(long until) {
        pods.values().forEach(pod -> pod.running = false);
        bootedAt = now;
        enforcerDeadlines = Map.of();
        if (bug == Bug.REBOOT_FORGETS_THE_FENCED_PODS) {
            disk = Set.of();
        }
        restartAgent(until);
    }

    private void restartAgent(long until) {
        attempt++;
        exitAt = OptionalLong.empty();
        agentPausedUntil = until;
        agent = new FenceState(Duration.ZERO);
        enforcerDeadlines.forEach(agent::restore);
        disk.forEach(uid -> agent.request(uid, uptime()));
    }

    private long uptime() {
        return (long) ((now - bootedAt) * nodeRate);
    }

    private void stepEnforcer() {
        enforcerDeadlines.forEach(
                (uid, deadline) -> {
                    if (deadline + killDelay <= uptime() && pods.containsKey(uid)) {
                        pods.get(uid).running = false;
                    }
                });
    }

    private void stepAgent() {
        pods.forEach(this::syncPod);
        pods.values().removeIf(pod -> pod.seenGone);
        // The kubelet's sweep of orphans.
        agent.deadlines().keySet().stream()
                .filter(uid -> !pods.containsKey(uid))
                .forEach(agent::end);
        if (now >= enforcerFileStalledUntil) {
            enforcerDeadlines = agent.deadlines();
            disk = enforcerDeadlines.keySet();
            agent.enforce(enforcerDeadlines);
        } else if (bug == Bug.NEXT_AGENT_DOES_NOT_WAIT_FOR_THE_ENFORCER) {
            var believed = new TreeMap<>(agent.deadlines());
            believed.keySet().retainAll(disk);
            agent.enforce(believed);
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
        if (!pod.running
                && (!agent.covers(uid)
                        || (agent.findObstacle(uid, uptime()).isEmpty()
                                && connected
                                && pod.exists))) {
            pod.running = true;
            starts++;
        }
    }

    /** An attempt that times out is given up, but its request may still commit. */
    private void renew() {
        long own = ++attempt;
        nextAttemptAt = now + 3000;
        overNetwork(
                () -> {
                    Lease read = stored;
                    respond(own, () -> send(own, read));
                });
    }

    private void send(long own, Lease read) {
        Set<String> revoked =
                bug == Bug.NODE_IGNORES_REVOCATIONS ? Set.of() : FenceDeclaration.revokedIn(read);
        FenceState.Renewal renewal = agent.prepare(revoked, uptime());
        overNetwork(
                () -> {
                    if (version(read) == version(stored)) {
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
        FenceDeclaration declaration = FenceDeclaration.of(cached);
        Duration left =
                switch (bug) {
                    case LEADER_KEEPS_NO_MARGIN -> declaration.stopWithin().minus(seen.length());
                    case LEADER_IGNORES_THE_DECLARED_TIME ->
                            seen.untilStopped(withTime(declaration, FenceState.DURATION));
                    default -> seen.untilStopped(declaration);
                };
        if (!declaration.pods().isEmpty() && !left.isPositive()) {
            long precondition = version(cached);
            after(delay(), () -> revoke(precondition, declaration));
        }
        for (String uid : declaration.revoked()) {
            if (pods.containsKey(uid) && random.nextInt(20) == 0) {
                after(
                        delay(),
                        () ->
                                Optional.ofNullable(pods.get(uid))
                                        .ifPresent(pod -> pod.exists = false));
            }
        }
    }

    private static FenceDeclaration withTime(FenceDeclaration declaration, Duration stopWithin) {
        return new FenceDeclaration(stopWithin, declaration.pods(), declaration.revoked());
    }

    private void revoke(long precondition, FenceDeclaration declaration) {
        if (precondition == version(stored) || bug == Bug.REVOCATION_HAS_NO_PRECONDITION) {
            trace.add(now + ": revoked " + declaration.pods());
            revocations++;
            commit(declaration.revoke(declaration.pods()));
            declaration.pods().stream()
                    .filter(pods::containsKey)
                    .forEach(uid -> pods.get(uid).revoked = true);
        }
    }

    private void commit(FenceDeclaration declaration) {
        Lease next = lease(version(stored) + 1, declaration);
        stored = next;
        after(delay(), () -> cached = version(next) > version(cached) ? next : cached);
    }

    /** The node's wall clock stands still, since nothing may depend on it. */
    private static Lease lease(long version, FenceDeclaration declaration) {
        var lease = new Lease();
        lease.setMetadata(new ObjectMeta());
        lease.getMetadata().setResourceVersion(Long.toString(version));
        declaration.writeTo(lease);
        return lease;
    }

    private static long version(Lease lease) {
        return Long.parseLong(lease.getMetadata().getResourceVersion());
    }

    private void respond(long own, Runnable step) {
        overNetwork(
                () ->
                        onAgent(
                                () -> {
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
