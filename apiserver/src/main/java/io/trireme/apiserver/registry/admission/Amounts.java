package io.trireme.apiserver.registry.admission;

import io.trireme.api.kinds.Fields;
import io.trireme.api.kinds.Quantities;
import io.trireme.api.quantity.Quantity;

import tools.jackson.databind.JsonNode;

import java.util.LinkedHashMap;
import java.util.Map;

/** Amounts of resources by name, in the order in which they were written. */
final class Amounts {
    private Amounts() {}

    /** Skips values that are not quantities; validation reports them. */
    static Map<String, Quantity> of(JsonNode list) {
        Map<String, Quantity> amounts = new LinkedHashMap<>();
        for (var entry : list.properties()) {
            Quantities.find(entry.getValue())
                    .ifPresent(amount -> amounts.put(entry.getKey(), amount));
        }
        return amounts;
    }

    /**
     * A pod's totals without its overhead: the sum of its containers and sidecars, or of an init
     * container and the sidecars before it if that is more (KEP-753). Pod-level amounts replace
     * them.
     *
     * @param list {@code requests} or {@code limits}
     */
    static Map<String, Quantity> ofPod(JsonNode pod, String list) {
        Map<String, Quantity> total = new LinkedHashMap<>();
        for (var container : Fields.objects(pod, "spec", "containers")) {
            add(total, of(Fields.at(container, "resources", list)));
        }
        Map<String, Quantity> sidecars = new LinkedHashMap<>();
        Map<String, Quantity> starting = new LinkedHashMap<>();
        for (var container : Fields.objects(pod, "spec", "initContainers")) {
            var own = of(Fields.at(container, "resources", list));
            if (isSidecar(container)) {
                add(total, own);
                add(sidecars, own);
            } else {
                add(own, sidecars);
                raise(starting, own);
            }
        }
        raise(total, starting);
        total.putAll(of(Fields.at(pod, "spec", "resources", list)));
        return total;
    }

    static boolean isSidecar(JsonNode initContainer) {
        return Fields.text(initContainer, "restartPolicy").equals("Always");
    }

    static void add(Map<String, Quantity> to, Map<String, Quantity> from) {
        from.forEach((name, amount) -> to.merge(name, amount, Quantity::add));
    }

    private static void raise(Map<String, Quantity> to, Map<String, Quantity> from) {
        from.forEach((name, amount) -> to.merge(name, amount, Amounts::larger));
    }

    private static Quantity larger(Quantity one, Quantity other) {
        return other.compareTo(one) > 0 ? other : one;
    }
}
