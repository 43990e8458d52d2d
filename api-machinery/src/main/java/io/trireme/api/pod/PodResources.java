package io.trireme.api.pod;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;

import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** The effective resource requests of a pod, by which it is scheduled and admitted to a node. */
public final class PodResources {
    private PodResources() {}

    /**
     * The pod-level requests (KEP-2837), else the sum of the containers, or of an init container
     * and the sidecars started before it where that is more (KEP-753); plus the overhead.
     */
    public static Amounts requests(Pod pod) {
        return requests(pod, Amounts.NONE);
    }

    /**
     * @param defaults used for each container that does not request the resource
     */
    public static Amounts requests(Pod pod, Amounts defaults) {
        return total(pod, defaults, ResourceRequirements::getRequests);
    }

    /** The limits, added up in the same way. A container without a limit adds nothing. */
    public static Amounts limits(Pod pod) {
        return total(pod, Amounts.NONE, ResourceRequirements::getLimits);
    }

    private static Amounts total(
            Pod pod, Amounts defaults, Function<ResourceRequirements, Map<String, Quantity>> list) {
        Function<ResourceRequirements, Amounts> amounts =
                resources -> resources == null ? Amounts.NONE : Amounts.of(list.apply(resources));
        Amounts running = Amounts.NONE;
        for (Container container : orEmpty(pod.getSpec().getContainers())) {
            running = running.plus(defaults.with(amounts.apply(container.getResources())));
        }
        Amounts sidecars = Amounts.NONE;
        Amounts starting = Amounts.NONE;
        for (Container container : orEmpty(pod.getSpec().getInitContainers())) {
            Amounts own = defaults.with(amounts.apply(container.getResources()));
            if ("Always".equals(container.getRestartPolicy())) {
                sidecars = sidecars.plus(own);
                starting = starting.max(sidecars);
            } else {
                starting = starting.max(sidecars.plus(own));
            }
        }
        return running.plus(sidecars)
                .max(starting)
                .with(amounts.apply(pod.getSpec().getResources()))
                .plus(Amounts.of(pod.getSpec().getOverhead()));
    }

    private static List<Container> orEmpty(List<Container> containers) {
        return containers == null ? List.of() : containers;
    }
}
