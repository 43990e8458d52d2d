package io.trireme.controllers.clusterroleaggregation;

import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.rbac.ClusterRole;
import io.fabric8.kubernetes.api.model.rbac.PolicyRule;
import io.trireme.api.pod.LabelMatcher;

import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** The rules of a ClusterRole that is made of others. */
final class AggregationPlan {
    private static final Comparator<ClusterRole> BY_NAME =
            Comparator.comparing(role -> role.getMetadata().getName());

    private AggregationPlan() {}

    static boolean isAggregated(ClusterRole role) {
        return role.getAggregationRule() != null;
    }

    /** Each rule once, in the order of selectors, then of roles by name. */
    static List<PolicyRule> rules(ClusterRole role, List<ClusterRole> all) {
        Set<PolicyRule> rules = new LinkedHashSet<>();
        for (LabelSelector selector : role.getAggregationRule().getClusterRoleSelectors()) {
            LabelMatcher matcher = LabelMatcher.of(selector);
            all.stream()
                    .filter(part -> matcher.matches(part.getMetadata().getLabels()))
                    .filter(part ->
                            !part.getMetadata().getName().equals(role.getMetadata().getName()))
                    .sorted(BY_NAME)
                    .forEach(part -> rules.addAll(rules(part)));
        }
        return List.copyOf(rules);
    }

    static List<PolicyRule> rules(ClusterRole role) {
        return role.getRules() == null ? List.of() : role.getRules();
    }
}
