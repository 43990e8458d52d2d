package io.trireme.api.kinds.podspec;

import io.trireme.api.kinds.Fields;
import io.trireme.api.kinds.Problems;
import io.trireme.api.kinds.Quantities;
import io.trireme.api.kinds.ResourcesCheck;
import io.trireme.api.quantity.Quantity;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** What a pod asks for as a whole, beside what its containers do (KEP-2837). */
public final class PodLevelResources {
    private static final String LIMITS = "limits";
    private static final String REQUESTS = "requests";

    private PodLevelResources() {}

    /**
     * A pod that is limited as a whole requests what its containers do at once, and as much as its
     * limit of what they request nothing. Huge pages can't be promised twice, so that requests and
     * limits of them are the same, and of a pod that says nothing of them those of its containers.
     * To be done when the containers have their defaults.
     */
    public static void applyDefaults(ObjectNode spec) {
        if (!(spec.get("resources") instanceof ObjectNode resources)) {
            return;
        }
        Quantities.canonicalizeResources(resources);
        if (Fields.empty(resources, LIMITS) && Fields.empty(resources, REQUESTS)) {
            return;
        }
        var limits = together(spec, LIMITS);
        limits.keySet()
                .removeIf(name ->
                        !ContainerAmounts.isHugePages(name) || resources.path(REQUESTS).has(name));
        putAbsent(resources, LIMITS, limits);
        if (Fields.empty(resources, LIMITS)) {
            return;
        }
        var requests = ContainerAmounts.of(resources.path(LIMITS));
        var containers = together(spec, REQUESTS);
        containers.keySet().removeIf(ContainerAmounts::isHugePages);
        requests.putAll(containers);
        requests.keySet().removeIf(name -> !ContainerAmounts.isForPods(name));
        putAbsent(resources, REQUESTS, requests);
    }

    private static SortedMap<String, Quantity> together(JsonNode spec, String list) {
        return ContainerAmounts.together(
                spec, container -> ContainerAmounts.of(Fields.at(container, "resources", list)));
    }

    private static void putAbsent(
            ObjectNode resources, String list, SortedMap<String, Quantity> amounts) {
        var all = new TreeMap<String, JsonNode>();
        amounts.forEach((name, amount) -> all.put(name, resources.stringNode(amount.toString())));
        resources.path(list).forEachEntry(all::put);
        if (!all.isEmpty()) {
            resources.putObject(list).setAll(all);
        }
    }

    /**
     * The pod has to hold its containers.
     *
     * @param claims the names of the pod's claims, which it uses through containers only
     */
    static void check(SpecifiedPod pod, Set<String> claims, Problems problems) {
        var spec = pod.spec();
        var resources = spec.path("resources");
        String field = pod.field("resources");
        if (!resources.isObject()) {
            return;
        }
        if (Fields.text(spec, "os", "name").equals("windows")) {
            problems.forbidden(field, "may not be set for a windows pod");
            return;
        }
        if (!Fields.empty(resources, "claims")) {
            problems.forbidden(
                    field + ".claims", "claims may not be set for Resources at pod-level");
        }
        ResourcesCheck.container(resources, field, problems);
        PodClaimsCheck.references(resources, claims, field, problems);
        for (var list : List.of(LIMITS, REQUESTS)) {
            for (var name : resources.path(list).propertyNames()) {
                if (!ContainerAmounts.isForPods(name)) {
                    problems.oneOf(
                            field + "." + list + "[" + name + "]",
                            name,
                            "cpu",
                            "hugepages-",
                            "memory");
                }
            }
        }
        holdsAll(spec, REQUESTS, field, problems);
        holdsAll(spec, LIMITS, field, problems);
        var containers = Fields.objects(spec, "containers");
        for (int i = 0; i < containers.size(); i++) {
            holds(containers.get(i), resources, field + ".containers[" + i + "]", problems);
        }
    }

    /** Containers may be limited to more together than the pod is, but not in huge pages. */
    private static void holdsAll(JsonNode spec, String list, String field, Problems problems) {
        var own = ContainerAmounts.of(Fields.at(spec, "resources", list));
        together(spec, list)
                .forEach((name, amount) -> {
                    boolean counts = list.equals(REQUESTS) || ContainerAmounts.isHugePages(name);
                    var whole = own.get(name);
                    if (counts && whole != null && amount.compareTo(whole) > 0) {
                        problems.invalid(
                                field + "." + list + "[" + name + "]",
                                whole.toString(),
                                "must be greater than or equal to aggregate container "
                                        + list
                                        + " of "
                                        + amount);
                    }
                });
    }

    private static void holds(
            ObjectNode container, JsonNode resources, String field, Problems problems) {
        var limits = ContainerAmounts.of(resources.path(LIMITS));
        ContainerAmounts.of(Fields.at(container, "resources", LIMITS))
                .forEach((name, amount) -> {
                    var whole = limits.get(name);
                    if (whole != null && amount.compareTo(whole) > 0) {
                        problems.invalid(
                                field + "[" + name + "].limits",
                                amount.toString(),
                                "must be less than or equal to pod limits of " + whole);
                    }
                });
    }
}
