package io.trireme.api.quota;

import io.trireme.api.GroupResource;
import io.trireme.api.kinds.Fields;
import io.trireme.api.kinds.podspec.ContainerAmounts;
import io.trireme.api.quantity.Quantity;

import tools.jackson.databind.node.ObjectNode;

import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What a namespace uses of a quota, counted anew from all its objects. What one object uses stays
 * the same as long as neither it nor the quota's spec changes, unless it is being deleted or {@link
 * #dependsOnRelated}.
 */
public final class Recount {
    private static final String COUNT = "count/";

    /** Resources that have amounts of their own, beside the count that any resource has. */
    private static final List<GroupResource> WITH_AMOUNTS =
            List.of(
                    new GroupResource("", "pods"),
                    new GroupResource("", "services"),
                    new GroupResource("", "persistentvolumeclaims"),
                    new GroupResource("", "configmaps"),
                    new GroupResource("", "secrets"),
                    new GroupResource("", "replicationcontrollers"),
                    new GroupResource("", "resourcequotas"),
                    new GroupResource("resource.k8s.io", "resourceclaims"));

    private final RelatedObjects related;
    private final Set<String> limits;
    private final List<Scope> scopes;
    private final SortedMap<String, Quantity> usedBefore;

    private Recount(
            RelatedObjects related,
            Set<String> limits,
            List<Scope> scopes,
            SortedMap<String, Quantity> usedBefore) {
        this.related = related;
        this.limits = limits;
        this.scopes = scopes;
        this.usedBefore = usedBefore;
    }

    public static Recount of(ObjectNode quota, RelatedObjects related) {
        return new Recount(
                related,
                ContainerAmounts.of(Fields.at(quota, "spec", "hard")).keySet(),
                Scope.of(quota),
                ContainerAmounts.of(Fields.at(quota, "status", "used")));
    }

    /**
     * The resources whose objects count for some limits. Whether the server has them is another
     * matter: a limit may name any resource.
     */
    public static SortedSet<GroupResource> resources(Collection<String> limits) {
        var resources = new TreeSet<>(Comparator.comparing(GroupResource::toString));
        for (var resource : WITH_AMOUNTS) {
            if (limits.stream().anyMatch(usage(resource)::counts)) {
                resources.add(resource);
            }
        }
        for (String limit : limits) {
            if (limit.startsWith(COUNT)) {
                String name = limit.substring(COUNT.length());
                int dot = name.indexOf('.');
                var resource =
                        dot < 0
                                ? new GroupResource("", name)
                                : new GroupResource(
                                        name.substring(dot + 1), name.substring(0, dot));
                if (Usage.of(resource).isPresent()) {
                    resources.add(resource);
                }
            }
        }
        return resources;
    }

    /** Whether an object of a resource may count for some limits. */
    public static boolean counts(Collection<String> limits, GroupResource resource) {
        return Usage.of(resource)
                .filter(usage -> limits.stream().anyMatch(usage::counts))
                .isPresent();
    }

    /** Whether the use of a resource's objects can change while they stay the same. */
    public boolean dependsOnRelated(GroupResource resource) {
        return usage(resource) instanceof DeviceClaimUsage
                && limits.stream().anyMatch(PodUsage::isExtendedRequest);
    }

    /** What an object uses of the limits; nothing if it is out of the quota's scopes. */
    public SortedMap<String, Quantity> use(GroupResource resource, ObjectNode object, Instant now) {
        var usage = usage(resource);
        if (!scopes.stream().allMatch(scope -> usage.inScope(object, scope))) {
            return new TreeMap<>();
        }
        var own = new TreeMap<>(usage.among(related).of(object, now));
        own.keySet().retainAll(limits);
        return own;
    }

    /**
     * Adds up what is used of each limit in {@code spec.hard}.
     *
     * @param uses what each object of the quota's namespace uses, for each resource that could be
     *     counted; what others use is taken from the quota's status
     */
    public SortedMap<String, Quantity> used(
            Map<GroupResource, List<SortedMap<String, Quantity>>> uses) {
        var used = new TreeMap<>(usedBefore);
        used.keySet().retainAll(limits);
        // Pods and claims add to the same limit for an extended resource.
        var sums = new TreeMap<String, Quantity>();
        uses.forEach((resource, all) -> {
            var usage = usage(resource);

            limits.stream()
                    .filter(usage::counts)
                    .forEach(limit -> sums.putIfAbsent(limit, Quantity.ZERO));
            all.forEach(one ->
                    one.forEach((name, amount) ->
                            sums.computeIfPresent(name, (_, sum) -> sum.add(amount))));
        });
        used.putAll(sums);
        return used;
    }

    private static Usage usage(GroupResource resource) {
        return Usage.of(resource)
                .orElseThrow(() -> new IllegalArgumentException("nobody counts " + resource));
    }
}
