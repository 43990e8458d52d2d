package io.trireme.scheduler.explain;

import static io.trireme.scheduler.framework.Fields.orEmpty;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.TopologySpreadConstraint;
import io.trireme.api.pod.NodeSelectors;
import io.trireme.api.pod.Tolerations;
import io.trireme.scheduler.framework.AffinityTerm;
import io.trireme.scheduler.framework.Evaluation.NodeResult;
import io.trireme.scheduler.framework.NodeInfo;
import io.trireme.scheduler.framework.PodInfo;
import io.trireme.scheduler.framework.Selector;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Remedies for rejections that depend on other pods in a topology domain. The cluster's pods are
 * scanned at most once for affinity and once for each spread constraint.
 */
final class TopologyRemedies {
    private final PodInfo pod;
    private final List<NodeResult> nodes;
    private final Function<String, Map<String, String>> namespaceLabels;
    private final Map<String, Map<String, String>> labelsByNamespace = new HashMap<>();
    private final Map<TopologySpreadConstraint, SortedMap<String, Long>> spreadCounts =
            new HashMap<>();

    /** By topology key and value: the first pod that anti-affinity separates this pod from. */
    private final SortedMap<String, Map<String, String>> conflicts = new TreeMap<>();

    /** By required affinity term: the values of its topology key that have a matching pod. */
    private final Map<AffinityTerm, Set<String>> companions = new LinkedHashMap<>();

    private boolean scanned;

    TopologyRemedies(
            PodInfo pod,
            List<NodeResult> nodes,
            Function<String, Map<String, String>> namespaceLabels) {
        this.pod = pod;
        this.nodes = nodes;
        this.namespaceLabels = namespaceLabels;
    }

    List<String> affinity(NodeInfo node) {
        if (!scanned) {
            scanned = true;
            terms(pod, AffinityTerm.Kind.REQUIRED_AFFINITY)
                    .forEach(term -> companions.put(term, new HashSet<>()));
            nodes.forEach(
                    result -> result.node().pods().forEach(other -> scan(other, result.node())));
        }
        var remedies = new ArrayList<String>();
        companions.forEach((term, values) -> {
            String value = node.labels().get(term.topologyKey());
            if (value == null) {
                remedies.add("needs the node label " + term.topologyKey());
            } else if (!values.contains(value)) {
                remedies.add(
                        "needs a pod with %s in %s=%s"
                                .formatted(
                                        SelectorText.of(term.selector()),
                                        term.topologyKey(),
                                        value));
            }
        });
        conflicts.forEach((key, byValue) -> {
            String value = node.labels().get(key);
            if (byValue.containsKey(value)) {
                remedies.add("move pod %s out of %s=%s".formatted(byValue.get(value), key, value));
            }
        });
        return remedies;
    }

    private void scan(PodInfo other, NodeInfo node) {
        companions.forEach((term, values) -> {
            if (matches(term, other)) {
                values.add(node.labels().get(term.topologyKey()));
            }
        });
        Stream.concat(
                        terms(pod, AffinityTerm.Kind.REQUIRED_ANTI_AFFINITY)
                                .filter(term -> matches(term, other)),
                        terms(other, AffinityTerm.Kind.REQUIRED_ANTI_AFFINITY)
                                .filter(term -> matches(term, pod)))
                .map(AffinityTerm::topologyKey)
                .filter(node.labels()::containsKey)
                .forEach(key ->
                        conflicts
                                .computeIfAbsent(key, _ -> new HashMap<>())
                                .putIfAbsent(node.labels().get(key), other.key().toString()));
    }

    private static Stream<AffinityTerm> terms(PodInfo owner, AffinityTerm.Kind kind) {
        return owner.affinityTerms().stream().filter(term -> term.kind() == kind);
    }

    private boolean matches(AffinityTerm term, PodInfo target) {
        return term.matches(
                target.namespace(),
                labelsByNamespace.computeIfAbsent(target.namespace(), namespaceLabels),
                target.labels());
    }

    List<String> spread(NodeInfo node) {
        return hardConstraints()
                .flatMap(constraint -> findSkew(constraint, node).stream())
                .toList();
    }

    private Stream<TopologySpreadConstraint> hardConstraints() {
        return orEmpty(pod.spec().getTopologySpreadConstraints()).stream()
                .filter(constraint -> "DoNotSchedule".equals(constraint.getWhenUnsatisfiable()));
    }

    private Optional<String> findSkew(TopologySpreadConstraint constraint, NodeInfo node) {
        String key = constraint.getTopologyKey();
        String value = node.labels().get(key);
        if (value == null) {
            return Optional.of("needs the node label " + key);
        }
        var counts = spreadCounts.computeIfAbsent(constraint, this::count);
        long here = counts.getOrDefault(value, 0L);
        int minDomains = requireNonNullElse(constraint.getMinDomains(), 1);
        if (counts.size() < minDomains) {
            return Optional.of(
                    "needs nodes with %d values of %s (minDomains), and there are %d"
                            .formatted(minDomains, key, counts.size()));
        }
        var emptiest = Collections.min(counts.entrySet(), Map.Entry.comparingByValue());
        long skew =
                here
                        + (Selector.of(constraint.getLabelSelector()).matches(pod.labels()) ? 1 : 0)
                        - emptiest.getValue();
        return skew <= constraint.getMaxSkew()
                ? Optional.empty()
                : Optional.of(
                        "needs maxSkew %d instead of %d: %s=%s has %d matching pods and %s=%s has %d"
                                .formatted(
                                        skew,
                                        constraint.getMaxSkew(),
                                        key,
                                        value,
                                        here,
                                        key,
                                        emptiest.getKey(),
                                        emptiest.getValue()));
    }

    /** The matching pods in each eligible domain. */
    private SortedMap<String, Long> count(TopologySpreadConstraint constraint) {
        var selector = Selector.of(constraint.getLabelSelector());
        var counts = new TreeMap<String, Long>();
        for (NodeResult result : nodes) {
            NodeInfo node = result.node();
            if (isEligible(constraint, node)) {
                long matching =
                        node.pods().stream()
                                .filter(other ->
                                        other.namespace().equals(pod.namespace())
                                                && !other.terminating()
                                                && selector.matches(other.labels()))
                                .count();
                counts.merge(node.labels().get(constraint.getTopologyKey()), matching, Long::sum);
            }
        }
        return counts;
    }

    private boolean isEligible(TopologySpreadConstraint constraint, NodeInfo node) {
        return hardConstraints().allMatch(one -> node.labels().containsKey(one.getTopologyKey()))
                && ("Ignore".equals(constraint.getNodeAffinityPolicy())
                        || NodeSelectors.matches(pod.spec(), node.node()))
                && (!"Honor".equals(constraint.getNodeTaintsPolicy())
                        || Tolerations.tolerateAll(
                                pod.pod(),
                                node.node(),
                                Tolerations.NO_SCHEDULE,
                                Tolerations.NO_EXECUTE));
    }
}
