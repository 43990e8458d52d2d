package io.trireme.node.hollow;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.fabric8.kubernetes.api.model.ResourceRequirementsBuilder;

import java.util.List;

/**
 * What containers have of cpu and memory. Only pods of which it is reported may be resized
 * (KEP-1287); a hollow node gives at once what is asked for.
 */
final class GivenResources {
    private GivenResources() {}

    static ResourceRequirements of(Container container) {
        var asked = container.getResources();
        return asked == null
                ? new ResourceRequirements()
                : new ResourceRequirementsBuilder()
                        .withRequests(asked.getRequests())
                        .withLimits(asked.getLimits())
                        .build();
    }

    /** Whether the pod or one of its containers asks for other resources than were reported. */
    static boolean changed(Pod pod, PodStatus reported) {
        var spec = pod.getSpec();
        return (spec.getResources() != null && !spec.getResources().equals(reported.getResources()))
                || changed(spec.getContainers(), reported.getContainerStatuses())
                || changed(spec.getInitContainers(), reported.getInitContainerStatuses());
    }

    private static boolean changed(List<Container> containers, List<ContainerStatus> reported) {
        for (var container : containers) {
            for (var status : reported) {
                if (status.getName().equals(container.getName())
                        && !of(container).equals(status.getResources())) {
                    return true;
                }
            }
        }
        return false;
    }
}
