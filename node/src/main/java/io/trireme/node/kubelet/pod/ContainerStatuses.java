package io.trireme.node.kubelet.pod;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStateRunning;
import io.fabric8.kubernetes.api.model.ContainerStateTerminated;
import io.fabric8.kubernetes.api.model.ContainerStateWaiting;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.ContainerUser;
import io.fabric8.kubernetes.api.model.LinuxContainerUser;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.VolumeMountStatus;
import io.trireme.node.cri.v1.Cri;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** The status of a container, from its runs. */
public final class ContainerStatuses {
    static final int EXIT_CODE_UNKNOWN = 137;
    static final String REASON_UNKNOWN = "ContainerStatusUnknown";

    private final PodSituation situation;
    private final PodStatus previous;
    private final String runtimeName;

    ContainerStatuses(PodSituation situation, PodStatus previous, String runtimeName) {
        this.situation = situation;
        this.previous = previous;
        this.runtimeName = runtimeName;
    }

    /** The statuses of init, app and ephemeral containers. */
    public static List<ContainerStatus> all(PodStatus status) {
        return Stream.of(
                        status.getInitContainerStatuses(),
                        status.getContainerStatuses(),
                        status.getEphemeralContainerStatuses())
                .flatMap(List::stream)
                .toList();
    }

    public static Optional<ContainerStatus> find(PodStatus status, String name) {
        return all(status).stream().filter(one -> name.equals(one.getName())).findFirst();
    }

    /** The container's id without the runtime's name; empty before its first run. */
    public static String runtimeId(ContainerStatus status) {
        String id = requireNonNullElse(status.getContainerID(), "");
        return id.substring(id.lastIndexOf('/') + 1);
    }

    static Optional<ContainerStateTerminated> findTermination(
            ContainerStatus status, String containerId) {
        return Stream.of(status.getState(), status.getLastState())
                .filter(Objects::nonNull)
                .map(ContainerState::getTerminated)
                .filter(exit -> exit != null && containerId.equals(exit.getContainerID()))
                .findFirst();
    }

    ContainerStatus of(PodContainer container) {
        var status = new ContainerStatus();
        status.setName(container.name());
        status.setImage(container.spec().getImage());
        status.setImageID("");
        status.setRestartCount(0);
        status.setStarted(false);
        status.setReady(false);
        status.setLastState(new ContainerState());
        List<ContainerInstance> runs = situation.runs(container);
        status.setVolumeMounts(volumeMounts(container, runs));
        if (runs.isEmpty()
                && container.role() == PodContainer.Role.INIT
                && situation.isPassed(container)) {
            status.setState(completedAndRemoved());
            status.setReady(true);
        } else if (runs.isEmpty()) {
            status.setState(beforeFirstRun(container));
        } else {
            describeRuns(status, container, runs);
        }
        describeResources(status, container, runs);
        return status;
    }

    /** A static pod has no stored status that would remember the exit. */
    private static ContainerState completedAndRemoved() {
        var state = new ContainerState();
        state.setTerminated(new ContainerStateTerminated());
        state.getTerminated().setExitCode(0);
        state.getTerminated().setReason("Completed");
        state.getTerminated().setMessage("The container was removed after the pod was initialized");
        return state;
    }

    private ContainerState beforeFirstRun(PodContainer container) {
        boolean hasInit = situation.containers().getFirst().isInitOrSidecar();
        if (situation.terminated() && !hasInit) {
            var state = new ContainerState();
            state.setTerminated(new ContainerStateTerminated());
            state.getTerminated().setExitCode(EXIT_CODE_UNKNOWN);
            state.getTerminated().setReason(REASON_UNKNOWN);
            state.getTerminated()
                    .setMessage("The container could not be located when the pod was terminated");
            return state;
        }
        var creating = new Problem(hasInit ? "PodInitializing" : "ContainerCreating", "");
        return waiting(situation.progress().waiting().getOrDefault(container.name(), creating));
    }

    private void describeRuns(
            ContainerStatus status, PodContainer container, List<ContainerInstance> runs) {
        ContainerInstance latest = runs.getFirst();
        Cri.ContainerStatus observed = latest.status();
        status.setContainerID(containerId(latest));
        status.setImage(observed.getImage().getImage());
        status.setImageID(observed.getImageRef());
        status.setRestartCount(latest.attempt());
        if (observed.getUser().hasLinux()) {
            var user = observed.getUser().getLinux();
            status.setUser(
                    new ContainerUser(
                            new LinuxContainerUser(
                                    user.getGid(),
                                    user.getSupplementalGroupsList(),
                                    user.getUid())));
        }
        status.setLastState(stateBefore(container, runs));
        if (!latest.exited()) {
            status.setState(new ContainerState());
            status.getState().setRunning(new ContainerStateRunning(time(observed.getStartedAt())));
            status.setStarted(situation.probes(latest).started());
            status.setReady(container.isLongRunning() && situation.probes(latest).ready());
            return;
        }
        Optional<Problem> delay = findRestartDelay(container, latest);
        if (delay.isPresent()) {
            status.setState(waiting(delay.get()));
            status.setLastState(terminated(latest));
        } else {
            status.setState(terminated(latest));
            status.setReady(
                    container.role() == PodContainer.Role.INIT
                            && !situation.failed(container, latest));
        }
    }

    private ContainerState stateBefore(PodContainer container, List<ContainerInstance> runs) {
        if (runs.size() > 1 && runs.get(1).exited()) {
            return terminated(runs.get(1));
        }
        String latestId = containerId(runs.getFirst());
        return find(previous, container.name()).stream()
                .flatMap(status -> Stream.of(status.getState(), status.getLastState()))
                .filter(state -> state != null && state.getTerminated() != null)
                .filter(state -> !latestId.equals(state.getTerminated().getContainerID()))
                .findFirst()
                .orElseGet(ContainerState::new);
    }

    private Optional<Problem> findRestartDelay(PodContainer container, ContainerInstance exit) {
        if (situation.terminating() || !situation.restarts(container, exit)) {
            return Optional.empty();
        }
        if (!situation.backoffLeft(container, exit).isPositive()) {
            return Optional.ofNullable(situation.progress().waiting().get(container.name()));
        }
        long seconds = exit.backoff().toSeconds();
        String pause = (seconds >= 60 ? seconds / 60 + "m" : "") + seconds % 60 + "s";
        return Optional.of(
                new Problem(
                        "CrashLoopBackOff",
                        "back-off %s restarting failed container=%s pod=%s"
                                .formatted(
                                        pause,
                                        container.name(),
                                        PodNames.describe(situation.pod()))));
    }

    private ContainerState terminated(ContainerInstance exit) {
        var state = new ContainerState();
        // An exit that was reported once stays as it was, even if its message file is gone.
        state.setTerminated(
                find(previous, exit.name())
                        .flatMap(status -> findTermination(status, containerId(exit)))
                        .orElseGet(() -> describeExit(exit)));
        return state;
    }

    private ContainerStateTerminated describeExit(ContainerInstance exit) {
        Cri.ContainerStatus observed = exit.status();
        var terminated = new ContainerStateTerminated();
        terminated.setContainerID(containerId(exit));
        terminated.setExitCode(observed.getExitCode());
        terminated.setReason(unlessEmpty(observed.getReason()));
        terminated.setMessage(unlessEmpty(observed.getMessage()));
        terminated.setStartedAt(time(observed.getStartedAt()));
        terminated.setFinishedAt(time(observed.getFinishedAt()));
        return terminated;
    }

    private void describeResources(
            ContainerStatus status, PodContainer container, List<ContainerInstance> runs) {
        if (container.role() == PodContainer.Role.EPHEMERAL) {
            return;
        }
        var allocated = ResourceLimits.requirements(container.spec());
        status.setAllocatedResources(allocated.getRequests());
        // Before the first run too: by this field a later resize is noticed, and must fit the node.
        boolean applied =
                runs.isEmpty()
                        || ResourceLimits.changedResources(
                                        situation.pod(), container, runs.getFirst())
                                .isEmpty();
        status.setResources(
                find(previous, container.name())
                        .map(ContainerStatus::getResources)
                        .filter(_ -> !applied)
                        .orElse(allocated));
    }

    private static List<VolumeMountStatus> volumeMounts(
            PodContainer container, List<ContainerInstance> runs) {
        boolean possible =
                !runs.isEmpty()
                        && runs.getFirst()
                                .annotation(RuntimeLabels.RECURSIVE_READ_ONLY)
                                .isPresent();
        var statuses = new ArrayList<VolumeMountStatus>();
        for (var mount : container.spec().getVolumeMounts()) {
            var status = new VolumeMountStatus();
            status.setName(mount.getName());
            status.setMountPath(mount.getMountPath());
            if (Boolean.TRUE.equals(mount.getReadOnly())) {
                String mode = mount.getRecursiveReadOnly();
                boolean recursive =
                        "Enabled".equals(mode) || (possible && "IfPossible".equals(mode));
                status.setReadOnly(true);
                status.setRecursiveReadOnly(recursive ? "Enabled" : "Disabled");
            }
            statuses.add(status);
        }
        return statuses;
    }

    private String containerId(ContainerInstance instance) {
        return runtimeName + "://" + instance.id();
    }

    private static ContainerState waiting(Problem problem) {
        var state = new ContainerState();
        state.setWaiting(
                new ContainerStateWaiting(unlessEmpty(problem.message()), problem.reason()));
        return state;
    }

    /** The models use null for an absent field. */
    static String unlessEmpty(String text) {
        return text.isEmpty() ? null : text;
    }

    private static String time(long epochNanos) {
        return epochNanos <= 0
                ? null
                : Instant.ofEpochSecond(epochNanos / 1_000_000_000).toString();
    }
}
