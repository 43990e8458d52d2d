package io.trireme.node.hollow;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStateBuilder;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.ContainerStatusBuilder;
import io.fabric8.kubernetes.api.model.HostIP;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.PodConditionBuilder;
import io.fabric8.kubernetes.api.model.PodIP;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.PodStatusBuilder;
import io.trireme.node.hollow.PodLifecycle.Situation;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** The status that a hollow node reports of a pod, complete as a kubelet's. */
final class ReportedStatus {
    private static final String RUNTIME = "hollow://";

    private ReportedStatus() {}

    static ContainerState running(Instant from) {
        return new ContainerStateBuilder()
                .withNewRunning()
                .withStartedAt(text(from))
                .endRunning()
                .build();
    }

    static ContainerState terminated(Instant from, Instant to, int exitCode) {
        return new ContainerStateBuilder()
                .withNewTerminated()
                .withExitCode(exitCode)
                .withReason(exitCode == 0 ? "Completed" : "Error")
                .withStartedAt(text(from))
                .withFinishedAt(text(to))
                .endTerminated()
                .build();
    }

    /** Of a pod whose containers are all in one state. */
    static PodStatus of(
            Situation situation, String phase, ContainerState state, int restarts, boolean ready) {
        boolean over = phase.equals("Succeeded") || phase.equals("Failed");
        return new PodStatusBuilder()
                .withPhase(phase)
                .withStartTime(text(situation.startedAt()))
                .withHostIP(situation.hostAddress())
                .withHostIPs(new HostIP(situation.hostAddress()))
                .withPodIP(situation.podAddress())
                .withPodIPs(new PodIP(situation.podAddress()))
                .withConditions(conditions(situation, ready, over))
                .withResources(situation.pod().getSpec().getResources())
                .withInitContainerStatuses(initContainers(situation))
                .withContainerStatuses(containers(situation, state, restarts, ready))
                .build();
    }

    private static List<PodCondition> conditions(Situation situation, boolean ready, boolean over) {
        String why = over ? "PodCompleted" : "ContainersNotReady";
        String message =
                "containers with unready status: ["
                        + String.join(
                                " ",
                                situation.pod().getSpec().getContainers().stream()
                                        .map(Container::getName)
                                        .toList())
                        + "]";
        var conditions = new ArrayList<PodCondition>();
        conditions.add(condition(situation, "PodReadyToStartContainers", !over, "", ""));
        conditions.add(condition(situation, "Initialized", true, "", ""));
        conditions.add(
                condition(
                        situation, "Ready", ready, ready ? "" : why, ready || over ? "" : message));
        conditions.add(
                condition(
                        situation,
                        "ContainersReady",
                        ready,
                        ready ? "" : why,
                        ready || over ? "" : message));
        return conditions;
    }

    private static PodCondition condition(
            Situation situation, String type, boolean holds, String reason, String message) {
        String status = holds ? "True" : "False";
        var before = situation.status().getConditions();
        String since =
                (before == null ? List.<PodCondition>of() : before)
                        .stream()
                                .filter(one -> type.equals(one.getType()))
                                .filter(one -> status.equals(one.getStatus()))
                                .map(PodCondition::getLastTransitionTime)
                                .filter(Objects::nonNull)
                                .findFirst()
                                .orElse(text(situation.now()));
        var condition =
                new PodConditionBuilder()
                        .withType(type)
                        .withStatus(status)
                        .withLastTransitionTime(since);
        if (!reason.isEmpty()) {
            condition = condition.withReason(reason);
        }
        if (!message.isEmpty()) {
            condition = condition.withMessage(message);
        }
        return condition.build();
    }

    private static List<ContainerStatus> containers(
            Situation situation, ContainerState state, int restarts, boolean ready) {
        return situation.pod().getSpec().getContainers().stream()
                .map(container -> status(situation, container, state, restarts, ready))
                .toList();
    }

    private static List<ContainerStatus> initContainers(Situation situation) {
        var specs = situation.pod().getSpec().getInitContainers();
        if (specs == null) {
            return List.of();
        }
        var done = terminated(situation.startedAt(), situation.startedAt(), 0);
        return specs.stream()
                .map(container -> status(situation, container, done, 0, true))
                .toList();
    }

    private static ContainerStatus status(
            Situation situation,
            Container container,
            ContainerState state,
            int restarts,
            boolean ready) {
        String id =
                RUNTIME
                        + situation.pod().getMetadata().getUid()
                        + "/"
                        + container.getName()
                        + "/"
                        + restarts;
        var status =
                new ContainerStatusBuilder()
                        .withName(container.getName())
                        .withImage(container.getImage())
                        .withImageID(RUNTIME + container.getImage())
                        .withContainerID(id)
                        .withState(state)
                        .withStarted(state.getRunning() != null)
                        .withReady(ready)
                        .withRestartCount(restarts)
                        .withResources(GivenResources.of(container));
        if (restarts > 0 && state.getRunning() != null) {
            situation.containers().stream()
                    .filter(before -> container.getName().equals(before.getName()))
                    .map(before ->
                            before.getState() != null && before.getState().getTerminated() != null
                                    ? before.getState()
                                    : before.getLastState())
                    .filter(Objects::nonNull)
                    .findFirst()
                    .ifPresent(status::withLastState);
        }
        return status.build();
    }

    private static String text(Instant time) {
        return time.truncatedTo(ChronoUnit.SECONDS).toString();
    }
}
