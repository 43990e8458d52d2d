package io.trireme.scheduler.plugins.nodeaffinity;

import static io.trireme.scheduler.framework.ClusterEvent.Action.UPDATE;
import static io.trireme.scheduler.framework.Fields.orEmpty;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeSelector;
import io.fabric8.kubernetes.api.model.NodeSelectorRequirement;
import io.fabric8.kubernetes.api.model.NodeSelectorTerm;
import io.fabric8.kubernetes.api.model.PreferredSchedulingTerm;
import io.trireme.api.pod.NodeSelectors;
import io.trireme.scheduler.framework.CycleState;
import io.trireme.scheduler.framework.Fields;
import io.trireme.scheduler.framework.NodeInfo;
import io.trireme.scheduler.framework.Plugin;
import io.trireme.scheduler.framework.PluginArguments;
import io.trireme.scheduler.framework.PodInfo;
import io.trireme.scheduler.framework.PreFilterResult;
import io.trireme.scheduler.framework.QueueingHint;
import io.trireme.scheduler.framework.Scores;
import io.trireme.scheduler.framework.Status;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Node selectors and node affinity, of the pod and of the profile's {@code addedAffinity}. */
public final class NodeAffinity
        implements Plugin.PreFilter,
                Plugin.Filter,
                Plugin.PreScore,
                Plugin.Score,
                Plugin.NodeLocal {
    private static final Status MISMATCH =
            Status.unresolvable("node(s) didn't match Pod's node affinity/selector");
    private static final Status ENFORCED =
            Status.unresolvable("node(s) didn't match scheduler-enforced node affinity");
    private static final Set<String> OPERATORS =
            Set.of("In", "NotIn", "Exists", "DoesNotExist", "Gt", "Lt");

    private final Optional<NodeSelector> addedRequired;
    private final List<PreferredSchedulingTerm> addedPreferred;

    public NodeAffinity(PluginArguments arguments) {
        var added =
                arguments.find("addedAffinity", io.fabric8.kubernetes.api.model.NodeAffinity.class);
        addedRequired = added.map(one -> one.getRequiredDuringSchedulingIgnoredDuringExecution());
        addedPreferred =
                added.map(one -> one.getPreferredDuringSchedulingIgnoredDuringExecution())
                        .orElse(List.of());
        addedRequired.ifPresent(required ->
                orEmpty(required.getNodeSelectorTerms()).forEach(term -> check(term, arguments)));
        for (PreferredSchedulingTerm term : addedPreferred) {
            if (term.getWeight() == null
                    || term.getWeight() < 1
                    || term.getWeight() > 100
                    || term.getPreference() == null) {
                throw arguments.invalid(
                        "addedAffinity",
                        "a preferred term needs a preference and a weight from 1 to 100");
            }
            check(term.getPreference(), arguments);
        }
    }

    private static void check(NodeSelectorTerm term, PluginArguments arguments) {
        for (var requirements :
                List.of(orEmpty(term.getMatchExpressions()), orEmpty(term.getMatchFields()))) {
            for (NodeSelectorRequirement one : requirements) {
                if (one.getKey() == null
                        || one.getOperator() == null
                        || !OPERATORS.contains(one.getOperator())) {
                    throw arguments.invalid(
                            "addedAffinity",
                            "a requirement needs a key and a valid operator, not \""
                                    + one.getOperator()
                                    + '"');
                }
            }
        }
    }

    @Override
    public PreFilterResult preFilter(CycleState state, PodInfo pod) {
        Optional<NodeSelector> required =
                NodeSelectors.affinity(pod.spec())
                        .map(one -> one.getRequiredDuringSchedulingIgnoredDuringExecution());
        if (required.isEmpty()) {
            return addedRequired.isEmpty() && orEmpty(pod.spec().getNodeSelector()).isEmpty()
                    ? PreFilterResult.SKIP
                    : PreFilterResult.SUCCESS;
        }
        List<NodeSelectorTerm> terms = orEmpty(required.get().getNodeSelectorTerms());
        var names = new TreeSet<String>();
        for (NodeSelectorTerm term : terms) {
            Optional<Set<String>> named = namedNodes(term);
            if (named.isEmpty()) {
                return PreFilterResult.SUCCESS;
            }
            names.addAll(named.get());
        }
        if (terms.isEmpty()) {
            return PreFilterResult.SUCCESS;
        }
        return names.isEmpty()
                ? PreFilterResult.of(Status.unresolvable("pod affinity terms conflict"))
                : PreFilterResult.only(names);
    }

    /** The nodes that a term allows by name, as those of DaemonSets do; empty if it names none. */
    private static Optional<Set<String>> namedNodes(NodeSelectorTerm term) {
        Set<String> names = null;
        for (NodeSelectorRequirement field : orEmpty(term.getMatchFields())) {
            if (NodeSelectors.NAME_FIELD.equals(field.getKey())
                    && "In".equals(field.getOperator())) {
                if (names == null) {
                    names = new HashSet<>(orEmpty(field.getValues()));
                } else {
                    names.retainAll(orEmpty(field.getValues()));
                }
            }
        }
        return Optional.ofNullable(names);
    }

    @Override
    public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
        if (addedRequired.isPresent()
                && orEmpty(addedRequired.get().getNodeSelectorTerms()).stream()
                        .noneMatch(term -> NodeSelectors.matches(term, node.node()))) {
            return ENFORCED;
        }
        return NodeSelectors.matches(pod.spec(), node.node()) ? Status.SUCCESS : MISMATCH;
    }

    @Override
    public Status preScore(CycleState state, PodInfo pod, List<NodeInfo> feasible) {
        return addedPreferred.isEmpty() && preferred(pod).isEmpty() ? Status.SKIP : Status.SUCCESS;
    }

    @Override
    public long score(CycleState state, PodInfo pod, NodeInfo node) {
        return weight(addedPreferred, node) + weight(preferred(pod), node);
    }

    private static List<PreferredSchedulingTerm> preferred(PodInfo pod) {
        return NodeSelectors.affinity(pod.spec())
                .map(one -> one.getPreferredDuringSchedulingIgnoredDuringExecution())
                .orElse(List.of());
    }

    private static long weight(List<PreferredSchedulingTerm> terms, NodeInfo node) {
        long sum = 0;
        for (PreferredSchedulingTerm term : terms) {
            if (term.getPreference() != null
                    && NodeSelectors.matches(term.getPreference(), node.node())) {
                sum += term.getWeight();
            }
        }
        return sum;
    }

    @Override
    public void normalizeScores(CycleState state, PodInfo pod, long[] scores) {
        Scores.scaleToHighest(scores, false);
    }

    @Override
    public Object signature(PodInfo pod) {
        return List.of(orEmpty(pod.spec().getNodeSelector()), NodeSelectors.affinity(pod.spec()));
    }

    @Override
    public List<QueueingHint<?>> queueingHints() {
        return List.of(
                QueueingHint.on(Node.class, UPDATE)
                        .when((pod, event) ->
                                event.changes(Fields::labels)
                                        && NodeSelectors.matches(pod.spec(), event.object())));
    }
}
