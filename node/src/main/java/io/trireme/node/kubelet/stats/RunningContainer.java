package io.trireme.node.kubelet.stats;

import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A container that runs, according to its pod's status.
 *
 * @param id the runtime's
 * @param cgroup empty if it has none on this machine, as in a virtual machine
 */
record RunningContainer(
        String name, String id, String image, Instant startTime, Optional<Path> cgroup) {
    static List<RunningContainer> of(Pod pod, Function<String, Optional<Path>> cgroupOfId) {
        var status = pod.getStatus();
        return Stream.of(
                        status.getInitContainerStatuses(),
                        status.getContainerStatuses(),
                        status.getEphemeralContainerStatuses())
                .flatMap(List::stream)
                .filter(RunningContainer::isRunning)
                .map(container -> of(container, cgroupOfId))
                .toList();
    }

    private static boolean isRunning(ContainerStatus container) {
        return container.getContainerID() != null
                && container.getState() != null
                && container.getState().getRunning() != null
                && container.getState().getRunning().getStartedAt() != null;
    }

    private static RunningContainer of(
            ContainerStatus container, Function<String, Optional<Path>> cgroupOfId) {
        String url = container.getContainerID();
        String id = url.substring(url.lastIndexOf('/') + 1);
        return new RunningContainer(
                container.getName(),
                id,
                container.getImage() == null ? "" : container.getImage(),
                Instant.parse(container.getState().getRunning().getStartedAt()),
                cgroupOfId.apply(id));
    }
}
