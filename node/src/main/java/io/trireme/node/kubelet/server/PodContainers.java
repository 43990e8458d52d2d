package io.trireme.node.kubelet.server;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStateTerminated;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.EphemeralContainer;
import io.fabric8.kubernetes.api.model.Pod;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** The runtime's id of the container that a request names, or Kubernetes' error. Pure. */
final class PodContainers {
    private PodContainers() {}

    /** For exec and attach. */
    static String requireRunning(Pod pod, String name) {
        return findStatus(pod, name)
                .filter(status ->
                        status.getState() != null && status.getState().getRunning() != null)
                .flatMap(status -> findId(status.getContainerID()))
                .orElseThrow(() -> Rejections.of(500, "container not found (\"" + name + "\")"));
    }

    /** For logs. A container that waits for its restart shows the log of its last run. */
    static String requireWithLog(Pod pod, String name, boolean previous) {
        String podName = pod.getMetadata().getName();
        if (!isDeclared(pod, name)) {
            throw Rejections.of(
                    404, "container \"%s\" not found in pod \"%s\"".formatted(name, podName));
        }
        String subject = "container \"%s\" in pod \"%s\"".formatted(name, podName);
        var status =
                findStatus(pod, name)
                        .orElseThrow(() -> Rejections.of(400, subject + " is not available"));
        var last = terminated(status.getLastState());
        var lastId = last.flatMap(run -> findId(run.getContainerID()));
        if (previous) {
            return lastId.orElseThrow(
                    () -> Rejections.of(400, "previous terminated " + subject + " not found"));
        }
        var state = Objects.requireNonNullElseGet(status.getState(), ContainerState::new);
        if (state.getRunning() != null) {
            return findId(status.getContainerID())
                    .orElseThrow(() -> Rejections.of(400, subject + " is not available"));
        }
        if (state.getTerminated() != null || last.isPresent()) {
            return terminated(state)
                    .flatMap(run -> findId(run.getContainerID()))
                    .or(() -> lastId)
                    .orElseThrow(() -> Rejections.of(400, subject + " is terminated"));
        }
        throw Rejections.of(400, subject + " is waiting to start" + waitingReason(state));
    }

    private static String waitingReason(ContainerState state) {
        if (state.getWaiting() == null) {
            return " - no logs yet";
        }
        String reason = Objects.requireNonNullElse(state.getWaiting().getReason(), "");
        return switch (reason) {
            case "ErrImagePull" -> ": image can't be pulled";
            case "ImagePullBackOff" -> ": trying and failing to pull image";
            default -> ": " + reason;
        };
    }

    private static Optional<ContainerStateTerminated> terminated(ContainerState state) {
        return Optional.ofNullable(state).map(ContainerState::getTerminated);
    }

    private static boolean isDeclared(Pod pod, String name) {
        var spec = pod.getSpec();
        return Stream.concat(stream(spec.getContainers()), stream(spec.getInitContainers()))
                        .map(Container::getName)
                        .anyMatch(name::equals)
                || stream(spec.getEphemeralContainers())
                        .map(EphemeralContainer::getName)
                        .anyMatch(name::equals);
    }

    private static Optional<ContainerStatus> findStatus(Pod pod, String name) {
        return Stream.ofNullable(pod.getStatus())
                .flatMap(status ->
                        Stream.of(
                                status.getContainerStatuses(),
                                status.getInitContainerStatuses(),
                                status.getEphemeralContainerStatuses()))
                .flatMap(PodContainers::stream)
                .filter(status -> name.equals(status.getName()))
                .findFirst();
    }

    private static <T> Stream<T> stream(List<T> list) {
        return list == null ? Stream.empty() : list.stream();
    }

    /** The ID of {@code RUNTIME://ID}. */
    private static Optional<String> findId(String containerId) {
        return Optional.ofNullable(containerId)
                .map(id -> id.substring(id.lastIndexOf('/') + 1))
                .filter(id -> !id.isEmpty());
    }
}
