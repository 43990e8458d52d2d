package io.trireme.api.quota;

import io.trireme.api.kinds.Fields;
import io.trireme.api.kinds.podspec.ContainerAmounts;
import io.trireme.api.quantity.Quantity;

import tools.jackson.databind.node.ObjectNode;

import java.util.List;
import java.util.SortedMap;

/**
 * What a pod needs: what it asks for as a whole, else what its containers take at once; and what it
 * costs beside them.
 */
public final class PodAmounts {
    private PodAmounts() {}

    public static SortedMap<String, Quantity> requests(ObjectNode pod) {
        var total = together(pod, "requests");
        ContainerAmounts.add(total, ContainerAmounts.of(Fields.at(pod, "spec", "overhead")));
        return total;
    }

    /** The overhead counts where there is a limit at all. */
    static SortedMap<String, Quantity> limits(ObjectNode pod) {
        var total = together(pod, "limits");
        ContainerAmounts.of(Fields.at(pod, "spec", "overhead"))
                .forEach((name, amount) ->
                        total.computeIfPresent(name, (_, limit) -> limit.add(amount)));
        return total;
    }

    private static SortedMap<String, Quantity> together(ObjectNode pod, String list) {
        var total =
                ContainerAmounts.together(
                        pod.path("spec"), container -> amounts(pod, container, list));
        ContainerAmounts.of(Fields.at(pod, "spec", "resources", list))
                .forEach((name, amount) -> {
                    if (ContainerAmounts.isForPods(name)) {
                        total.put(name, amount);
                    }
                });
        return total;
    }

    /** What a container asks for, or has, if that is more: a resize may be under way. */
    private static SortedMap<String, Quantity> amounts(
            ObjectNode pod, ObjectNode container, String list) {
        var amounts = ContainerAmounts.of(container.path("resources").path(list));
        String name = Fields.text(container, "name");
        for (var statuses : List.of("containerStatuses", "initContainerStatuses")) {
            for (var status : Fields.objects(pod, "status", statuses)) {
                if (Fields.text(status, "name").equals(name)) {
                    ContainerAmounts.raise(
                            amounts, ContainerAmounts.of(status.path("resources").path(list)));
                    if (list.equals("requests")) {
                        ContainerAmounts.raise(
                                amounts, ContainerAmounts.of(status.path("allocatedResources")));
                    }
                }
            }
        }
        return amounts;
    }
}
