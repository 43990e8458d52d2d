package io.trireme.node.kubelet.pod;

import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.trireme.api.pod.PodStates;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The conditions of a pod that the kubelet owns. */
final class PodConditions {
    static final String RESIZE_PENDING = "PodResizePending";
    static final String RESIZE_IN_PROGRESS = "PodResizeInProgress";
    private static final String ALL_RESTARTING = "AllContainersRestarting";
    static final Set<String> OWNED =
            Set.of(
                    "PodReadyToStartContainers",
                    "Initialized",
                    "Ready",
                    "ContainersReady",
                    "PodScheduled",
                    ALL_RESTARTING,
                    RESIZE_PENDING,
                    RESIZE_IN_PROGRESS);

    private static final Problem NO_REASON = new Problem("", "");

    private final PodSituation situation;
    private final PodStatus previous;
    private final PodStatus status;
    private final String now;

    /**
     * @param status has its phase and container statuses
     */
    PodConditions(PodSituation situation, PodStatus previous, PodStatus status, String now) {
        this.situation = situation;
        this.previous = previous;
        this.status = status;
        this.now = now;
    }

    /**
     * @param resizePending why a resize does not fit the node
     */
    List<PodCondition> all(Optional<Problem> resizePending) {
        var all = new ArrayList<PodCondition>();
        resizePending.ifPresent(why -> all.add(condition(RESIZE_PENDING, true, why)));
        if (isResizing()) {
            all.add(
                    condition(
                            RESIZE_IN_PROGRESS,
                            true,
                            situation
                                    .progress()
                                    .resizeError()
                                    .map(message -> new Problem("Error", message))
                                    .orElse(NO_REASON)));
        }
        all.add(
                condition(
                        "PodReadyToStartContainers",
                        situation.findSandbox().isPresent(),
                        NO_REASON));
        all.add(
                status.getPhase().equals("Succeeded")
                        ? condition("Initialized", true, new Problem("PodCompleted", ""))
                        : trueUnless("Initialized", findNotInitialized()));
        Optional<Problem> notReady = findContainersNotReady();
        all.add(trueUnless("Ready", notReady.or(this::findClosedGates)));
        all.add(trueUnless("ContainersReady", notReady));
        all.add(condition("PodScheduled", true, NO_REASON));
        if (RestartRounds.applyTo(situation.containers())) {
            int round = situation.round();
            boolean restarting =
                    round > 0
                            && !situation.terminating()
                            && situation.runtime().containers().stream()
                                    .allMatch(instance -> instance.round() < round);
            all.add(
                    condition(
                            ALL_RESTARTING,
                            restarting,
                            restarting
                                    ? new Problem(
                                            "RestartAllContainersStarted",
                                            "container exited with restart policy rule")
                                    : NO_REASON));
        }
        return all;
    }

    private boolean isResizing() {
        for (var container : situation.containers()) {
            var running =
                    situation
                            .runtime()
                            .findLatest(container.name())
                            .filter(ContainerInstance::running);
            if (running.isPresent()
                    && !ResourceLimits.changedResources(situation.pod(), container, running.get())
                            .isEmpty()) {
                return true;
            }
        }
        return false;
    }

    private Optional<Problem> findNotInitialized() {
        if (situation
                .withRole(PodContainer.Role.APP)
                .anyMatch(app -> !situation.runs(app).isEmpty())) {
            return Optional.empty();
        }
        return naming(
                "ContainersNotInitialized",
                "incomplete",
                container ->
                        switch (container.role()) {
                            case INIT -> !statusOf(container).getReady();
                            case SIDECAR -> !statusOf(container).getStarted();
                            case APP, EPHEMERAL -> false;
                        });
    }

    private Optional<Problem> findContainersNotReady() {
        return switch (status.getPhase()) {
            case "Succeeded" -> Optional.of(new Problem("PodCompleted", ""));
            case "Failed" -> Optional.of(new Problem("PodFailed", ""));
            default ->
                    naming(
                            "ContainersNotReady",
                            "unready",
                            container ->
                                    container.isLongRunning() && !statusOf(container).getReady());
        };
    }

    private Optional<Problem> naming(String reason, String state, Predicate<PodContainer> which) {
        String names =
                situation.containers().stream()
                        .filter(which)
                        .map(PodContainer::name)
                        .collect(Collectors.joining(" "));
        String message = "containers with " + state + " status: [" + names + "]";
        return names.isEmpty() ? Optional.empty() : Optional.of(new Problem(reason, message));
    }

    private Optional<Problem> findClosedGates() {
        var messages = new ArrayList<String>();
        for (var gate : situation.pod().getSpec().getReadinessGates()) {
            String type = gate.getConditionType();
            var value = PodStates.condition(situation.pod(), type).map(PodCondition::getStatus);
            if (value.isEmpty()) {
                messages.add(
                        "corresponding condition of pod readiness gate \"%s\" does not exist."
                                .formatted(type));
            } else if (!value.get().equals("True")) {
                messages.add(
                        "the status of pod readiness gate \"%s\" is not \"True\", but %s"
                                .formatted(type, value.get()));
            }
        }
        return messages.isEmpty()
                ? Optional.empty()
                : Optional.of(new Problem("ReadinessGatesNotReady", String.join(", ", messages)));
    }

    private ContainerStatus statusOf(PodContainer container) {
        return ContainerStatuses.find(status, container.name()).orElseThrow();
    }

    private PodCondition trueUnless(String type, Optional<Problem> problem) {
        return condition(type, problem.isEmpty(), problem.orElse(NO_REASON));
    }

    private PodCondition condition(String type, boolean holds, Problem why) {
        var condition = new PodCondition();
        condition.setType(type);
        condition.setStatus(holds ? "True" : "False");
        condition.setReason(ContainerStatuses.unlessEmpty(why.reason()));
        condition.setMessage(ContainerStatuses.unlessEmpty(why.message()));
        condition.setObservedGeneration(status.getObservedGeneration());
        condition.setLastTransitionTime(
                previous.getConditions().stream()
                        .filter(old -> type.equals(old.getType()))
                        .filter(old -> condition.getStatus().equals(old.getStatus()))
                        .map(PodCondition::getLastTransitionTime)
                        .filter(Objects::nonNull)
                        .findFirst()
                        .orElse(now));
        return condition;
    }
}
