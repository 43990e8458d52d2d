package io.trireme.api.kinds.podspec;

import io.trireme.api.kinds.Fields;
import io.trireme.api.kinds.Quantities;
import io.trireme.api.quantity.Quantity;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * What the containers of a pod take at once: all that run together, or one that runs before them if
 * that is more, beside the sidecars that are there by then (KEP-753).
 */
public final class ContainerAmounts {
    private static final Set<String> POD_LEVEL = Set.of("cpu", "memory");
    private static final String HUGE_PAGES = "hugepages-";

    private ContainerAmounts() {}

    /**
     * @param spec of the pod
     * @param amounts of one container; the answer is changed
     */
    public static SortedMap<String, Quantity> together(
            JsonNode spec, Function<ObjectNode, SortedMap<String, Quantity>> amounts) {
        var total = new TreeMap<String, Quantity>();
        Fields.objects(spec, "containers").forEach(one -> add(total, amounts.apply(one)));
        var sidecars = new TreeMap<String, Quantity>();
        var beginning = new TreeMap<String, Quantity>();
        for (var container : Fields.objects(spec, "initContainers")) {
            var own = amounts.apply(container);
            if (Fields.text(container, "restartPolicy").equals("Always")) {
                add(total, own);
                add(sidecars, own);
                raise(beginning, sidecars);
            } else {
                add(own, sidecars);
                raise(beginning, own);
            }
        }
        raise(total, beginning);
        return total;
    }

    /** The amounts of a list; what is no quantity is left out: validation has said so. */
    public static SortedMap<String, Quantity> of(JsonNode list) {
        var amounts = new TreeMap<String, Quantity>();
        for (var entry : list.properties()) {
            Quantities.find(entry.getValue())
                    .ifPresent(amount -> amounts.put(entry.getKey(), amount));
        }
        return amounts;
    }

    /** Whether a pod may ask for it as a whole (KEP-2837). */
    public static boolean isForPods(String resource) {
        return POD_LEVEL.contains(resource) || isHugePages(resource);
    }

    static boolean isHugePages(String resource) {
        return resource.startsWith(HUGE_PAGES);
    }

    public static void add(SortedMap<String, Quantity> total, SortedMap<String, Quantity> amounts) {
        amounts.forEach((name, amount) -> total.merge(name, amount, Quantity::add));
    }

    /** Sets each amount to the greater one. */
    public static void raise(
            SortedMap<String, Quantity> total, SortedMap<String, Quantity> amounts) {
        amounts.forEach((name, amount) ->
                total.merge(name, amount, (one, other) -> one.compareTo(other) >= 0 ? one : other));
    }
}
