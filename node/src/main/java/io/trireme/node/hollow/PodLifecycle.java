package io.trireme.node.hollow;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.Probe;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * What a kubelet would report of a pod next. All containers of a pod run, end and restart together.
 * Pure: the pod as stored says how far it is.
 */
final class PodLifecycle {
    private static final Duration RESTART_BACKOFF_MIN = Duration.ofSeconds(10);
    private static final Duration RESTART_BACKOFF_MAX = Duration.ofMinutes(5);

    /** Ten thousand years; a longer period would overflow when times are subtracted from it. */
    private static final long GRACE_SECONDS_MAX = 10_000 * 366L * 24 * 3600;

    private PodLifecycle() {}

    /** What to do now. */
    sealed interface Step {
        /** Report a status, then look again after a time if one is given. */
        record Report(PodStatus status, Optional<Duration> again) implements Step {}

        /** Nothing to report; look again after a time if one is given. */
        record Wait(Optional<Duration> again) implements Step {}

        /** All containers have ended: remove the pod object. */
        record Remove() implements Step {}
    }

    /**
     * @param seenAt when this node first saw the pod
     * @param podAddress the pod's own address
     * @param hostAddress the node's
     */
    record Situation(
            Pod pod,
            HollowBehaviour behaviour,
            Instant seenAt,
            Instant now,
            String podAddress,
            String hostAddress) {
        PodStatus status() {
            return pod.getStatus() == null ? new PodStatus() : pod.getStatus();
        }

        List<ContainerStatus> containers() {
            var list = status().getContainerStatuses();
            return list == null ? List.of() : list;
        }

        /**
         * Whether containers and condition say so. While the node was silent, the controller of
         * nodes may have set the condition alone to False.
         */
        private boolean saysReady() {
            var conditions = status().getConditions();
            return Boolean.TRUE.equals(containers().getFirst().getReady())
                    && conditions != null
                    && conditions.stream()
                            .anyMatch(one ->
                                    "Ready".equals(one.getType())
                                            && "True".equals(one.getStatus()));
        }

        Instant startedAt() {
            String text = status().getStartTime();
            return text == null ? now : Instant.parse(text);
        }

        /** A time of a container's state, which a status written by someone else may lack. */
        private Instant timeOrSeen(String text) {
            return text == null ? seenAt : Instant.parse(text);
        }
    }

    static Step next(Situation situation) {
        if (situation.pod().getMetadata().getDeletionTimestamp() != null) {
            return terminate(situation);
        }
        String phase = situation.status().getPhase();
        if ("Succeeded".equals(phase) || "Failed".equals(phase)) {
            return new Step.Wait(Optional.empty());
        }
        List<ContainerStatus> containers = situation.containers();
        if (containers.isEmpty() || containers.getFirst().getState() == null) {
            return start(situation, 0);
        }
        ContainerState state = containers.getFirst().getState();
        if (state.getRunning() != null) {
            return run(situation, situation.timeOrSeen(state.getRunning().getStartedAt()));
        }
        if (state.getTerminated() != null) {
            return restart(situation, containers.getFirst());
        }
        return start(situation, containers.getFirst().getRestartCount());
    }

    private static Step start(Situation situation, int restarts) {
        Duration left =
                situation
                        .behaviour()
                        .startDelay()
                        .minus(Duration.between(situation.seenAt(), situation.now()));
        if (left.isPositive()) {
            return new Step.Wait(Optional.of(left));
        }
        Instant now = situation.now();
        ContainerState running = ReportedStatus.running(now);
        Duration untilReady = untilReady(situation, now);
        boolean ready = situation.behaviour().ready() && !untilReady.isPositive();
        return new Step.Report(
                ReportedStatus.of(situation, "Running", running, restarts, ready),
                soonest(
                        ready || !situation.behaviour().ready()
                                ? Optional.empty()
                                : Optional.of(untilReady),
                        situation.behaviour().runTime()));
    }

    private static Step run(Situation situation, Instant startedAt) {
        Optional<Duration> untilEnd =
                situation
                        .behaviour()
                        .runTime()
                        .map(time -> time.minus(Duration.between(startedAt, situation.now())));
        ContainerStatus first = situation.containers().getFirst();
        if (untilEnd.isPresent() && !untilEnd.get().isPositive()) {
            return end(situation, startedAt, first.getRestartCount());
        }
        boolean wasReady = situation.saysReady();
        Duration untilReady = untilReady(situation, startedAt);
        boolean ready = wasReady || (situation.behaviour().ready() && !untilReady.isPositive());
        Optional<Duration> again =
                ready || !situation.behaviour().ready()
                        ? untilEnd
                        : soonest(Optional.of(untilReady), untilEnd);
        boolean same =
                ready == wasReady && !GivenResources.changed(situation.pod(), situation.status());
        return same
                ? new Step.Wait(again)
                : new Step.Report(
                        ReportedStatus.of(
                                situation,
                                "Running",
                                first.getState(),
                                first.getRestartCount(),
                                ready),
                        again);
    }

    private static Step end(Situation situation, Instant startedAt, int restarts) {
        int exitCode = situation.behaviour().exitCode();
        var terminated = ReportedStatus.terminated(startedAt, situation.now(), exitCode);
        boolean restarting = restartsAfter(situation.pod(), exitCode);
        String phase = restarting ? "Running" : exitCode == 0 ? "Succeeded" : "Failed";
        return new Step.Report(
                ReportedStatus.of(situation, phase, terminated, restarts, false),
                restarting ? Optional.of(backoff(restarts)) : Optional.empty());
    }

    private static Step restart(Situation situation, ContainerStatus ended) {
        Instant endedAt = situation.timeOrSeen(ended.getState().getTerminated().getFinishedAt());
        Duration left =
                backoff(ended.getRestartCount()).minus(Duration.between(endedAt, situation.now()));
        return left.isPositive()
                ? new Step.Wait(Optional.of(left))
                : start(situation, Math.min(ended.getRestartCount(), Integer.MAX_VALUE - 1) + 1);
    }

    private static Duration backoff(int restarts) {
        Duration backoff = RESTART_BACKOFF_MIN.multipliedBy(1L << Math.min(restarts, 10));
        return backoff.compareTo(RESTART_BACKOFF_MAX) > 0 ? RESTART_BACKOFF_MAX : backoff;
    }

    /** Containers take their time to end, but no longer than the grace period. */
    private static Step terminate(Situation situation) {
        var metadata = situation.pod().getMetadata();
        Long grace = metadata.getDeletionGracePeriodSeconds();
        Duration limit = Duration.ofSeconds(grace == null ? 0 : Math.min(grace, GRACE_SECONDS_MAX));
        Duration needed = situation.behaviour().stopDelay();
        Duration stop = needed.compareTo(limit) > 0 ? limit : needed;
        // The deletion timestamp is the end of the grace period.
        Duration untilKill =
                Duration.between(situation.now(), Instant.parse(metadata.getDeletionTimestamp()));
        Duration sinceAsked = limit.minus(untilKill);
        Duration sinceSeen = Duration.between(situation.seenAt(), situation.now());
        Duration left = stop.minus(sinceAsked.compareTo(sinceSeen) < 0 ? sinceAsked : sinceSeen);
        if (left.isPositive()) {
            return new Step.Wait(Optional.of(left));
        }
        var containers = situation.containers();
        boolean running =
                !containers.isEmpty()
                        && containers.getFirst().getState() != null
                        && containers.getFirst().getState().getRunning() != null;
        if (!running) {
            return new Step.Remove();
        }
        var first = containers.getFirst();
        // Killed at the end of the grace period, or ended by itself on SIGTERM.
        int exitCode = needed.compareTo(limit) > 0 ? 137 : 0;
        var state =
                ReportedStatus.terminated(
                        situation.timeOrSeen(first.getState().getRunning().getStartedAt()),
                        situation.now(),
                        exitCode);
        return new Step.Report(
                ReportedStatus.of(
                        situation,
                        exitCode == 0 ? "Succeeded" : "Failed",
                        state,
                        first.getRestartCount(),
                        false),
                Optional.of(Duration.ZERO));
    }

    private static boolean restartsAfter(Pod pod, int exitCode) {
        return switch (Objects.requireNonNullElse(pod.getSpec().getRestartPolicy(), "Always")) {
            case "Never" -> false;
            case "OnFailure" -> exitCode != 0;
            default -> true;
        };
    }

    /** The longest initial delay of the readiness probes, from the containers' start. */
    private static Duration untilReady(Situation situation, Instant startedAt) {
        long seconds = 0;
        for (Container container : situation.pod().getSpec().getContainers()) {
            Probe probe = container.getReadinessProbe();
            if (probe != null && probe.getInitialDelaySeconds() != null) {
                seconds = Math.max(seconds, probe.getInitialDelaySeconds());
            }
        }
        return Duration.ofSeconds(seconds).minus(Duration.between(startedAt, situation.now()));
    }

    private static Optional<Duration> soonest(Optional<Duration> one, Optional<Duration> other) {
        if (one.isEmpty()) {
            return other;
        }
        return other.filter(duration -> duration.compareTo(one.get()) < 0).or(() -> one);
    }
}
