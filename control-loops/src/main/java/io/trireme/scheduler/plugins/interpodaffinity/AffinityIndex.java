package io.trireme.scheduler.plugins.interpodaffinity;

import io.fabric8.kubernetes.api.model.Namespace;
import io.trireme.client.ObjectKey;
import io.trireme.scheduler.framework.AffinityTerm;
import io.trireme.scheduler.framework.ClusterEvent;
import io.trireme.scheduler.framework.Fields;
import io.trireme.scheduler.framework.NodeInfo;
import io.trireme.scheduler.framework.PodInfo;
import io.trireme.scheduler.framework.Selector;
import io.trireme.scheduler.framework.Snapshot;
import io.trireme.scheduler.topology.DomainCounts;
import io.trireme.scheduler.topology.DomainIndex;
import io.trireme.scheduler.topology.Partition;
import io.trireme.scheduler.topology.PodMatcher;
import io.trireme.scheduler.topology.PodsByLabels;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Counts by domain of the pods that a term selects, and of the pods that have a term. */
final class AffinityIndex {
    /** A term's selection, with its namespace selector resolved to names. */
    private record Selection(boolean allNamespaces, Set<String> namespaces, Selector selector) {
        boolean covers(String namespace) {
            return allNamespaces || namespaces.contains(namespace);
        }
    }

    private record SelectedByAll(List<Selection> selections) implements PodMatcher {
        @Override
        public int occurrences(PodInfo pod) {
            for (Selection one : selections) {
                if (!one.covers(pod.namespace()) || !one.selector.matches(pod.labels())) {
                    return 0;
                }
            }
            return 1;
        }
    }

    private record Having(AffinityTerm term) implements PodMatcher {
        @Override
        public int occurrences(PodInfo pod) {
            return Collections.frequency(pod.affinityTerms(), term);
        }
    }

    private final DomainIndex index;
    private final PodsByLabels pods = new PodsByLabels();
    private final Map<AffinityTerm, Map<ObjectKey, PodInfo>> podsByTerm = new LinkedHashMap<>();
    private final Map<String, Map<String, String>> namespaceLabels = new HashMap<>();

    AffinityIndex(Snapshot snapshot) {
        index = new DomainIndex(snapshot);
    }

    boolean selects(AffinityTerm term, PodInfo pod) {
        return selects(term, pod.namespace(), pod.labels());
    }

    boolean selects(AffinityTerm term, String namespace, Map<String, String> labels) {
        return term.matches(namespace, namespaceLabels.getOrDefault(namespace, Map.of()), labels);
    }

    /** The pods that all of the terms select. */
    DomainCounts countSelected(List<AffinityTerm> terms, String topologyKey) {
        List<Selection> selections = terms.stream().map(this::resolve).toList();
        Selection first = selections.getFirst();
        return index.counts(
                new SelectedByAll(selections),
                Partition.byLabel(topologyKey),
                () -> pods.select(first::covers, first.selector));
    }

    private Selection resolve(AffinityTerm term) {
        Selector selector = term.namespaceSelector();
        if (selector.matchesEverything() || selector.equals(Selector.NOTHING)) {
            return new Selection(selector.matchesEverything(), term.namespaces(), term.selector());
        }
        var names = new HashSet<>(term.namespaces());
        namespaceLabels.forEach((name, labels) -> {
            if (selector.matches(labels)) {
                names.add(name);
            }
        });
        return new Selection(false, names, term.selector());
    }

    /** The distinct terms of placed pods that select this pod. */
    List<AffinityTerm> termsSelecting(PodInfo pod) {
        Map<String, String> labels = namespaceLabels.getOrDefault(pod.namespace(), Map.of());
        var terms = new ArrayList<AffinityTerm>();
        for (AffinityTerm term : podsByTerm.keySet()) {
            if (term.matches(pod.namespace(), labels, pod.labels())) {
                terms.add(term);
            }
        }
        return terms;
    }

    /** The pods that have one of the {@link #termsSelecting}. */
    DomainCounts countHaving(AffinityTerm term) {
        return index.counts(
                new Having(term),
                Partition.byLabel(term.topologyKey()),
                () -> podsByTerm.get(term).values());
    }

    void podAdded(PodInfo pod, NodeInfo node) {
        pods.add(pod);
        for (AffinityTerm term : pod.affinityTerms()) {
            podsByTerm.computeIfAbsent(term, _ -> new HashMap<>()).put(pod.key(), pod);
        }
        index.podAdded(pod, node);
    }

    void podRemoved(PodInfo pod, NodeInfo node) {
        pods.remove(pod);
        for (AffinityTerm term : pod.affinityTerms()) {
            podsByTerm.computeIfPresent(
                    term,
                    (_, having) -> {
                        having.remove(pod.key());
                        return having.isEmpty() ? null : having;
                    });
        }
        index.podRemoved(pod, node);
    }

    void objectChanged(ClusterEvent<?> event) {
        index.objectChanged(event);
        if (event.kind() == Namespace.class) {
            String name = event.object().getMetadata().getName();
            event.after()
                    .ifPresentOrElse(
                            after -> namespaceLabels.put(name, Fields.labels(after)),
                            () -> namespaceLabels.remove(name));
        }
    }
}
