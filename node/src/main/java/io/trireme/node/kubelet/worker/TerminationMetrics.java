package io.trireme.node.kubelet.worker;

import static java.util.Objects.requireNonNullElse;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStateTerminated;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.trireme.client.metrics.MetricName;
import io.trireme.node.kubelet.pod.ContainerStatuses;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/** The counter of containers that have exited. */
final class TerminationMetrics {
    private TerminationMetrics() {}

    /** Counts the exits that a pod's new status shows and its previous one did not. */
    static void count(MetricRegistry metrics, PodStatus previous, PodStatus status) {
        Set<String> known = exits(ContainerStatuses.all(previous)).keySet();
        var byType =
                Map.of(
                        "init_container",
                        status.getInitContainerStatuses(),
                        "container",
                        status.getContainerStatuses(),
                        "ephemeral_container",
                        status.getEphemeralContainerStatuses());
        for (var type : byType.entrySet()) {
            var exits = exits(type.getValue());
            exits.keySet().removeAll(known);
            exits.values().forEach(exit -> metrics.counter(name(type.getKey(), exit)).inc());
        }
    }

    private static String name(String type, ContainerStateTerminated exit) {
        return MetricName.of(
                "kubelet_terminated_containers_total",
                "container_type",
                type,
                "exit_code",
                String.valueOf(exit.getExitCode()),
                "reason",
                requireNonNullElse(exit.getReason(), ""));
    }

    /** By container id. In a crash loop, an exit appears only as the last state. */
    private static Map<String, ContainerStateTerminated> exits(List<ContainerStatus> statuses) {
        var exits = new HashMap<String, ContainerStateTerminated>();
        statuses.stream()
                .flatMap(status -> Stream.of(status.getState(), status.getLastState()))
                .filter(Objects::nonNull)
                .map(ContainerState::getTerminated)
                .filter(exit -> exit != null && exit.getContainerID() != null)
                .forEach(exit -> exits.put(exit.getContainerID(), exit));
        return exits;
    }
}
