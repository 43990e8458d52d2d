package io.trireme.server.scenarios;

import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStateBuilder;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.ContainerStatusBuilder;
import io.fabric8.kubernetes.api.model.HostIP;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.PodConditionBuilder;
import io.fabric8.kubernetes.api.model.PodIP;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.PodStatusBuilder;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** What the recordings' kubelet says of a pod next. Pure. */
final class PodStory {
    private static final Duration RESTART = Duration.ofSeconds(1);
    private static final String CONTAINER = "hollow://c";

    private PodStory() {}

    /**
     * What the kubelet remembers of a pod, since times in its status have whole seconds.
     *
     * @param seen when it first saw it
     * @param started when its containers ran
     * @param asked when it saw that the pod is to go
     */
    record Life(Instant seen, Optional<Instant> started, Optional<Instant> asked, String address) {
        Life startedAt(Instant now) {
            return new Life(seen, Optional.of(now), asked, address);
        }

        Life askedAt(Instant now) {
            return asked.isPresent() ? this : new Life(seen, started, Optional.of(now), address);
        }
    }

    sealed interface Step {
        /** Look again then; never, if empty, unless the pod changes. */
        record Wait(Optional<Instant> until) implements Step {}

        record Report(PodStatus status) implements Step {}

        /** Report a last status, if there is one to report, and remove the pod. */
        record Remove(Optional<PodStatus> last) implements Step {}
    }

    static Step next(Pod pod, Life life, Instant now) {
        var behaviour = PodBehaviour.of(pod);
        String phase = pod.getStatus().getPhase();
        boolean over = phase.equals("Succeeded") || phase.equals("Failed");
        if (pod.getMetadata().getDeletionTimestamp() != null) {
            return leave(pod, life, behaviour, over, now);
        }
        if (over) {
            return new Step.Wait(Optional.empty());
        }
        if (life.started().isEmpty() || phase.equals("Pending")) {
            Instant start = life.seen().plus(behaviour.startDelay());
            return now.isBefore(start)
                    ? new Step.Wait(Optional.of(start))
                    : new Step.Report(running(pod, life, false, 0, now));
        }
        return run(pod, life, behaviour, life.started().get(), now);
    }

    private static Step leave(
            Pod pod, Life life, PodBehaviour behaviour, boolean over, Instant now) {
        if (Long.valueOf(0).equals(pod.getMetadata().getDeletionGracePeriodSeconds())) {
            return new Step.Wait(Optional.empty());
        }
        Instant end = life.asked().orElse(now).plus(behaviour.termDelay());
        if (now.isBefore(end)) {
            return new Step.Wait(Optional.of(end));
        }
        return new Step.Remove(
                over ? Optional.empty() : Optional.of(ended(pod, life, behaviour.termCode(), now)));
    }

    private static Step run(
            Pod pod, Life life, PodBehaviour behaviour, Instant started, Instant now) {
        int restarts = container(pod).map(ContainerStatus::getRestartCount).orElse(0);
        Optional<Instant> end =
                behaviour
                        .end()
                        .map(one -> started.plus(one.after()).plus(RESTART.multipliedBy(restarts)));
        if (end.isPresent() && !now.isBefore(end.get())) {
            int exitCode = behaviour.end().get().exitCode();
            boolean again = exitCode != 0 && pod.getSpec().getRestartPolicy().equals("OnFailure");
            return new Step.Report(
                    again
                            ? running(pod, life, false, restarts + 1, now)
                            : ended(pod, life, exitCode, now));
        }
        Instant readyAt = started.plus(behaviour.readyAfter());
        boolean ready =
                behaviour.ready() && (restarts == 0 || end.isEmpty()) && !now.isBefore(readyAt);
        if (ready != saysReady(pod)) {
            return new Step.Report(running(pod, life, ready, restarts, now));
        }
        return new Step.Wait(
                Stream.of(Optional.of(readyAt), end)
                        .flatMap(Optional::stream)
                        .filter(now::isBefore)
                        .min(Instant::compareTo));
    }

    private static Optional<ContainerStatus> container(Pod pod) {
        return pod.getStatus().getContainerStatuses().stream().findFirst();
    }

    private static boolean saysReady(Pod pod) {
        return pod.getStatus().getConditions().stream()
                // Not "Ready", which others take away when the node is silent.
                .anyMatch(one ->
                        one.getType().equals("ContainersReady") && one.getStatus().equals("True"));
    }

    private static PodStatus running(Pod pod, Life life, boolean ready, int restarts, Instant now) {
        var state =
                new ContainerStateBuilder()
                        .withNewRunning()
                        .withStartedAt(text(life.started().orElse(now)))
                        .endRunning()
                        .build();
        String unready = ready ? "" : "ContainersNotReady";
        var conditions =
                List.of(
                        condition(pod, "PodScheduled", true, "", now),
                        condition(pod, "PodReadyToStartContainers", true, "", now),
                        condition(pod, "Initialized", true, "", now),
                        condition(pod, "Ready", ready, unready, now),
                        condition(pod, "ContainersReady", ready, unready, now));
        return status(pod, life, "Running", conditions, container(pod, state, ready, restarts));
    }

    private static PodStatus ended(Pod pod, Life life, int exitCode, Instant now) {
        boolean succeeded = exitCode == 0;
        var state =
                new ContainerStateBuilder()
                        .withNewTerminated()
                        .withExitCode(exitCode)
                        .withReason(succeeded ? "Completed" : "Error")
                        .withStartedAt(text(life.started().orElse(now)))
                        .withFinishedAt(text(now))
                        .withContainerID(CONTAINER)
                        .endTerminated()
                        .build();
        String reason = succeeded ? "PodCompleted" : "PodFailed";
        var conditions =
                List.of(
                        condition(pod, "PodScheduled", true, "", now),
                        condition(pod, "PodReadyToStartContainers", false, "", now),
                        condition(pod, "Initialized", true, succeeded ? reason : "", now),
                        condition(pod, "Ready", false, reason, now),
                        condition(pod, "ContainersReady", false, reason, now));
        return status(
                pod,
                life,
                succeeded ? "Succeeded" : "Failed",
                conditions,
                container(pod, state, false, 0));
    }

    private static List<ContainerStatus> container(
            Pod pod, ContainerState state, boolean ready, int restarts) {
        return pod.getSpec().getContainers().stream()
                .map(container ->
                        new ContainerStatusBuilder()
                                .withName(container.getName())
                                .withState(state)
                                .withNewLastState()
                                .endLastState()
                                .withReady(ready)
                                .withRestartCount(restarts)
                                .withImage(container.getImage())
                                .withImageID("")
                                .withContainerID(CONTAINER)
                                .withStarted(state.getRunning() != null)
                                .build())
                .toList();
    }

    private static PodStatus status(
            Pod pod,
            Life life,
            String phase,
            List<PodCondition> conditions,
            List<ContainerStatus> containers) {
        var all = new ArrayList<>(conditions);
        // Others have their say, too: who evicts a pod notes why.
        pod.getStatus().getConditions().stream()
                .filter(one -> all.stream().noneMatch(own -> own.getType().equals(one.getType())))
                .forEach(all::add);
        return new PodStatusBuilder(pod.getStatus())
                .withObservedGeneration(pod.getMetadata().getGeneration())
                .withPhase(phase)
                .withConditions(all)
                .withHostIP(FakeNode.ADDRESS)
                .withHostIPs(new HostIP(FakeNode.ADDRESS))
                .withPodIP(life.address())
                .withPodIPs(new PodIP(life.address()))
                .withStartTime(text(life.seen()))
                .withContainerStatuses(containers)
                .build();
    }

    private static PodCondition condition(
            Pod pod, String type, boolean holds, String reason, Instant now) {
        String status = holds ? "True" : "False";
        String since =
                pod.getStatus().getConditions().stream()
                        .filter(one -> type.equals(one.getType()) && status.equals(one.getStatus()))
                        .map(PodCondition::getLastTransitionTime)
                        .findFirst()
                        .orElse(text(now));
        return new PodConditionBuilder()
                .withType(type)
                .withObservedGeneration(pod.getMetadata().getGeneration())
                .withStatus(status)
                .withReason(reason.isEmpty() ? null : reason)
                .withLastTransitionTime(since)
                .build();
    }

    private static String text(Instant time) {
        return time.truncatedTo(ChronoUnit.SECONDS).toString();
    }
}
