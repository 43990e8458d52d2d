package io.trireme.scheduler.framework;

import static io.trireme.scheduler.framework.Fields.orEmpty;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodAffinity;
import io.fabric8.kubernetes.api.model.PodAffinityTerm;
import io.fabric8.kubernetes.api.model.PodAntiAffinity;
import io.fabric8.kubernetes.api.model.WeightedPodAffinityTerm;
import io.trireme.client.ObjectKey;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A pod affinity or anti-affinity term as a value, which the pods of a template share. The API
 * server has merged {@code matchLabelKeys} into the selector.
 *
 * @param weight negative for preferred anti-affinity, and 0 for a required term
 */
public record AffinityTerm(
        Kind kind,
        int weight,
        String topologyKey,
        Selector selector,
        Set<String> namespaces,
        Selector namespaceSelector) {
    public enum Kind {
        REQUIRED_AFFINITY,
        REQUIRED_ANTI_AFFINITY,
        PREFERRED
    }

    public static List<AffinityTerm> of(Pod pod) {
        Affinity affinity = pod.getSpec().getAffinity();
        if (affinity == null) {
            return List.of();
        }
        var terms = new ArrayList<AffinityTerm>();
        PodAffinity near = affinity.getPodAffinity();
        if (near != null) {
            orEmpty(near.getRequiredDuringSchedulingIgnoredDuringExecution())
                    .forEach(term -> terms.add(of(pod, Kind.REQUIRED_AFFINITY, 0, term)));
            addPreferred(pod, near.getPreferredDuringSchedulingIgnoredDuringExecution(), 1, terms);
        }
        PodAntiAffinity apart = affinity.getPodAntiAffinity();
        if (apart != null) {
            orEmpty(apart.getRequiredDuringSchedulingIgnoredDuringExecution())
                    .forEach(term -> terms.add(of(pod, Kind.REQUIRED_ANTI_AFFINITY, 0, term)));
            addPreferred(
                    pod, apart.getPreferredDuringSchedulingIgnoredDuringExecution(), -1, terms);
        }
        return List.copyOf(terms);
    }

    private static void addPreferred(
            Pod pod, List<WeightedPodAffinityTerm> preferred, int sign, List<AffinityTerm> terms) {
        for (WeightedPodAffinityTerm one : orEmpty(preferred)) {
            if (one.getPodAffinityTerm() != null && one.getWeight() != null) {
                terms.add(
                        of(pod, Kind.PREFERRED, sign * one.getWeight(), one.getPodAffinityTerm()));
            }
        }
    }

    private static AffinityTerm of(Pod pod, Kind kind, int weight, PodAffinityTerm term) {
        List<String> named = orEmpty(term.getNamespaces());
        boolean ownNamespace = named.isEmpty() && term.getNamespaceSelector() == null;
        return new AffinityTerm(
                kind,
                weight,
                requireNonNullElse(term.getTopologyKey(), ""),
                Selector.of(term.getLabelSelector()),
                ownNamespace ? Set.of(ObjectKey.of(pod).namespace()) : Set.copyOf(named),
                Selector.of(term.getNamespaceSelector()));
    }

    public boolean coversNamespace(String namespace, Map<String, String> namespaceLabels) {
        return namespaces.contains(namespace) || namespaceSelector.matches(namespaceLabels);
    }

    public boolean matches(
            String namespace, Map<String, String> namespaceLabels, Map<String, String> podLabels) {
        return coversNamespace(namespace, namespaceLabels) && selector.matches(podLabels);
    }
}
