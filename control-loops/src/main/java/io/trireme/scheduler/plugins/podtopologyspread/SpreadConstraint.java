package io.trireme.scheduler.plugins.podtopologyspread;

import static io.trireme.scheduler.framework.Fields.orEmpty;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Taint;
import io.fabric8.kubernetes.api.model.Toleration;
import io.fabric8.kubernetes.api.model.TopologySpreadConstraint;
import io.trireme.api.pod.NodeSelectors;
import io.trireme.api.pod.Tolerations;
import io.trireme.scheduler.framework.NodeInfo;
import io.trireme.scheduler.framework.PodInfo;
import io.trireme.scheduler.framework.Selector;
import io.trireme.scheduler.topology.Partition;
import io.trireme.scheduler.topology.PodMatcher;

import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** A topology spread constraint of one pod, with its selector and node policies resolved. */
record SpreadConstraint(int maxSkew, int minDomains, Peers peers, Partition partition) {
    /** The pods that are spread. Terminating pods do not count, nor any for an empty selector. */
    record Peers(String namespace, Selector selector) implements PodMatcher {
        @Override
        public int occurrences(PodInfo pod) {
            return namespace.equals(pod.namespace())
                            && !selector.matchesEverything()
                            && selector.matches(pod.labels())
                            && !pod.terminating()
                    ? 1
                    : 0;
        }
    }

    /**
     * The nodes that a constraint includes.
     *
     * @param keys the labels that they must have
     * @param affinity holds only the node selector and affinity, if those are honoured
     * @param tolerations if taints are honoured
     */
    private record Included(
            List<String> keys, Optional<PodSpec> affinity, Optional<List<Toleration>> tolerations)
            implements Predicate<NodeInfo> {
        @Override
        public boolean test(NodeInfo node) {
            return node.labels().keySet().containsAll(keys)
                    && (affinity.isEmpty() || NodeSelectors.matches(affinity.get(), node.node()))
                    && (tolerations.isEmpty() || node.taints().stream().allMatch(this::admits));
        }

        private boolean admits(Taint taint) {
            boolean hard =
                    Tolerations.NO_SCHEDULE.equals(taint.getEffect())
                            || Tolerations.NO_EXECUTE.equals(taint.getEffect());
            return !hard
                    || tolerations.orElseThrow().stream()
                            .anyMatch(one -> Tolerations.tolerates(one, taint));
        }
    }

    /**
     * @param requiredKeys the labels without which a node is not included
     */
    static SpreadConstraint of(
            PodInfo pod,
            TopologySpreadConstraint source,
            Selector selector,
            List<String> requiredKeys) {
        var included =
                new Included(
                        requiredKeys,
                        "Ignore".equals(source.getNodeAffinityPolicy())
                                ? Optional.empty()
                                : nodeAffinity(pod.spec()),
                        "Honor".equals(source.getNodeTaintsPolicy())
                                ? Optional.of(Tolerations.of(pod.pod()))
                                : Optional.empty());
        return new SpreadConstraint(
                requireNonNullElse(source.getMaxSkew(), 1),
                requireNonNullElse(source.getMinDomains(), 1),
                new Peers(pod.namespace(), selector),
                new Partition(source.getTopologyKey(), false, included));
    }

    private static Optional<PodSpec> nodeAffinity(PodSpec spec) {
        var affinity = NodeSelectors.affinity(spec);
        if (affinity.isEmpty() && orEmpty(spec.getNodeSelector()).isEmpty()) {
            return Optional.empty();
        }
        var reduced = new PodSpec();
        reduced.setNodeSelector(spec.getNodeSelector());
        affinity.ifPresent(one -> reduced.setAffinity(new Affinity(one, null, null)));
        return Optional.of(reduced);
    }

    /** The constraint's selector, narrowed by the pod's values for {@code matchLabelKeys}. */
    static Selector selector(PodInfo pod, TopologySpreadConstraint source) {
        Selector selector = Selector.of(source.getLabelSelector());
        if (orEmpty(source.getMatchLabelKeys()).isEmpty()) {
            return selector;
        }
        var own = new HashMap<>(pod.labels());
        own.keySet().retainAll(source.getMatchLabelKeys());
        return selector.and(Selector.of(own));
    }
}
