package io.trireme.apiserver.rbac;

import io.trireme.api.selector.LabelSelector;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The rules of all ClusterRoles. One thread at a time changes them, and any thread reads.
 *
 * <p>A ClusterRole with an aggregation rule has its stored rules and those of the roles that it
 * selects. In Kubernetes a controller writes them into the object; here they apply immediately.
 */
final class ClusterRoles {
    private record Role(
            Map<String, String> labels, List<PolicyRule> rules, List<LabelSelector> selectors) {
        static Role of(JsonNode role) {
            var labels = new TreeMap<String, String>();
            role.at("/metadata/labels")
                    .forEachEntry((key, value) -> labels.put(key, value.asString("")));
            return new Role(
                    labels,
                    RbacPolicy.rulesOf(role).stream().distinct().toList(),
                    role.at("/aggregationRule/clusterRoleSelectors")
                            .valueStream()
                            .map(LabelSelector::of)
                            .toList());
        }

        boolean selects(Role other) {
            return selectors.stream().anyMatch(selector -> selector.matches(other.labels));
        }
    }

    private final SortedMap<String, Role> stored = new TreeMap<>();
    private final SortedMap<String, Role> aggregating = new TreeMap<>();
    private final Map<String, List<PolicyRule>> effective = new ConcurrentHashMap<>();

    Optional<List<PolicyRule>> findRules(String name) {
        return Optional.ofNullable(effective.get(name));
    }

    /**
     * @param changes by name; empty for a deleted role
     */
    void update(Map<String, Optional<ObjectNode>> changes) {
        boolean aggregated = false;
        for (var change : changes.entrySet()) {
            String name = change.getKey();
            aggregated |= isSelected(stored.remove(name));
            aggregating.remove(name);
            if (change.getValue().isEmpty()) {
                effective.remove(name);
                continue;
            }
            var role = Role.of(change.getValue().get());
            stored.put(name, role);
            if (role.selectors.isEmpty()) {
                effective.put(name, role.rules);
            } else {
                aggregating.put(name, role);
            }
            aggregated |= !role.selectors.isEmpty() || isSelected(role);
        }
        if (aggregated) {
            aggregating.forEach(this::aggregate);
        }
    }

    private boolean isSelected(Role role) {
        return role != null && aggregating.values().stream().anyMatch(one -> one.selects(role));
    }

    private void aggregate(String name, Role role) {
        var rules = new ArrayList<PolicyRule>();
        collect(role, rules, new HashSet<>(Set.of(name)));
        effective.put(name, rules.stream().distinct().toList());
    }

    /** Resolves aggregation rules transitively (admin includes edit). */
    private void collect(Role role, List<PolicyRule> into, Set<String> seen) {
        into.addAll(role.rules);
        for (var selector : role.selectors) {
            stored.forEach((name, candidate) -> {
                if (selector.matches(candidate.labels) && seen.add(name)) {
                    collect(candidate, into, seen);
                }
            });
        }
    }
}
