package io.trireme.scheduler.framework;

import static io.trireme.scheduler.framework.Fields.orEmpty;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.trireme.api.pod.PodStates;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The requests of a pod that is resized in place (KEP-1287): the greatest of what is desired,
 * allocated and in use. A desired size that the kubelet found infeasible does not count.
 */
final class ResizedPods {
    private ResizedPods() {}

    /** The pod itself, or a stand-in that is good for adding up requests only. */
    static Pod withEffectiveRequests(Pod pod) {
        PodStatus status = pod.getStatus();
        if (status == null || PodStates.node(pod).isEmpty()) {
            return pod;
        }
        boolean infeasible =
                PodStates.condition(pod, "PodResizePending")
                        .filter(one -> "Infeasible".equals(one.getReason()))
                        .isPresent();
        PodSpec spec = pod.getSpec();
        var sized = new PodSpec();
        sized.setOverhead(spec.getOverhead());
        sized.setContainers(
                effective(spec.getContainers(), status.getContainerStatuses(), infeasible));
        sized.setInitContainers(
                effective(spec.getInitContainers(), status.getInitContainerStatuses(), infeasible));
        if (spec.getResources() != null) {
            sized.setResources(podLevel(spec.getResources(), status, infeasible));
        }
        var standIn = new Pod();
        standIn.setSpec(sized);
        return standIn;
    }

    /** The status also has totals for resources without a pod-level request; those are ignored. */
    private static ResourceRequirements podLevel(
            ResourceRequirements desired, PodStatus status, boolean infeasible) {
        ResourceRequirements all =
                greatest(
                        desired, status.getResources(), status.getAllocatedResources(), infeasible);
        if (status.getResources() != null) {
            all.getRequests().keySet().retainAll(orEmpty(desired.getRequests()).keySet());
        }
        return all;
    }

    private static List<Container> effective(
            List<Container> containers, List<ContainerStatus> statuses, boolean infeasible) {
        var sized = new ArrayList<Container>();
        for (Container container : orEmpty(containers)) {
            Container result = container;
            for (ContainerStatus status : orEmpty(statuses)) {
                if (status.getResources() != null
                        && Objects.equals(status.getName(), container.getName())) {
                    result = new Container();
                    result.setRestartPolicy(container.getRestartPolicy());
                    result.setResources(
                            greatest(
                                    container.getResources(),
                                    status.getResources(),
                                    status.getAllocatedResources(),
                                    infeasible));
                }
            }
            sized.add(result);
        }
        return sized;
    }

    private static ResourceRequirements greatest(
            ResourceRequirements desired,
            ResourceRequirements actual,
            Map<String, Quantity> allocated,
            boolean infeasible) {
        if (actual == null) {
            return desired;
        }
        var requests = new HashMap<>(orEmpty(actual.getRequests()));
        raise(requests, allocated);
        if (!infeasible && desired != null) {
            raise(requests, desired.getRequests());
        }
        var result = new ResourceRequirements();
        result.setRequests(requests);
        return result;
    }

    private static void raise(Map<String, Quantity> requests, Map<String, Quantity> others) {
        orEmpty(others)
                .forEach((name, amount) ->
                        requests.merge(
                                name,
                                amount,
                                (one, other) -> one.compareTo(other) >= 0 ? one : other));
    }
}
