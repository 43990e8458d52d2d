package io.trireme.scheduler.plugins.interpodaffinity;

import static io.trireme.scheduler.framework.ClusterEvent.Action.ADD;
import static io.trireme.scheduler.framework.ClusterEvent.Action.DELETE;
import static io.trireme.scheduler.framework.ClusterEvent.Action.UPDATE;

import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.client.ObjectKey;
import io.trireme.scheduler.framework.AffinityTerm;
import io.trireme.scheduler.framework.ClusterEvent;
import io.trireme.scheduler.framework.CycleState;
import io.trireme.scheduler.framework.Fields;
import io.trireme.scheduler.framework.Handle;
import io.trireme.scheduler.framework.NodeInfo;
import io.trireme.scheduler.framework.Nominator;
import io.trireme.scheduler.framework.Plugin;
import io.trireme.scheduler.framework.PluginArguments;
import io.trireme.scheduler.framework.PodInfo;
import io.trireme.scheduler.framework.PreFilterResult;
import io.trireme.scheduler.framework.QueueingHint;
import io.trireme.scheduler.framework.Status;
import io.trireme.scheduler.topology.DomainCounts;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Places pods near to or apart from others, by their own terms and by those of placed pods. */
public final class InterPodAffinity
        implements Plugin.PreFilter, Plugin.Filter, Plugin.PreScore, Plugin.Score, Plugin.Indexing {
    private record Preference(DomainCounts counts, long weight) {}

    private static final CycleState.Key<RequiredTerms> REQUIRED =
            new CycleState.Key<>("PreFilterInterPodAffinity", RequiredTerms::new);
    private static final CycleState.Key<List<Preference>> PREFERENCES =
            new CycleState.Key<>("PreScoreInterPodAffinity");

    private final long hardPodAffinityWeight;
    private final boolean ignorePreferredTermsOfExistingPods;
    private final AffinityIndex index;
    private final Nominator nominator;

    public InterPodAffinity(PluginArguments arguments, Handle handle) {
        hardPodAffinityWeight = arguments.integer("hardPodAffinityWeight", 1, 0, 100);
        ignorePreferredTermsOfExistingPods =
                arguments.bool("ignorePreferredTermsOfExistingPods", false);
        index = new AffinityIndex(handle.snapshot());
        nominator = handle.nominator();
    }

    @Override
    public PreFilterResult preFilter(CycleState state, PodInfo pod) {
        var required = new RequiredTerms(index, pod);
        state.write(REQUIRED, required);
        // A nominated pod may have anti-affinity to this one.
        return required.isEmpty() && nominator.isEmpty()
                ? PreFilterResult.SKIP
                : PreFilterResult.SUCCESS;
    }

    @Override
    public void addPod(CycleState state, PodInfo pod, PodInfo added, NodeInfo node) {
        state.read(REQUIRED).update(added, node, 1);
    }

    @Override
    public void removePod(CycleState state, PodInfo pod, PodInfo removed, NodeInfo node) {
        state.read(REQUIRED).update(removed, node, -1);
    }

    @Override
    public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
        return state.read(REQUIRED).check(node);
    }

    @Override
    public Status preScore(CycleState state, PodInfo pod, List<NodeInfo> feasible) {
        List<AffinityTerm> own =
                RequiredTerms.ofKind(pod.affinityTerms(), AffinityTerm.Kind.PREFERRED);
        if (own.isEmpty() && ignorePreferredTermsOfExistingPods) {
            return Status.SKIP;
        }
        var preferences = new ArrayList<Preference>();
        for (AffinityTerm term : own) {
            preferences.add(
                    new Preference(
                            index.countSelected(List.of(term), term.topologyKey()), term.weight()));
        }
        for (AffinityTerm term : index.termsSelecting(pod)) {
            long weight =
                    term.kind() == AffinityTerm.Kind.REQUIRED_AFFINITY
                            ? hardPodAffinityWeight
                            : term.weight();
            if (weight != 0) {
                preferences.add(new Preference(index.countHaving(term), weight));
            }
        }
        preferences.removeIf(one -> one.counts.total() == 0);
        state.write(PREFERENCES, preferences);
        return preferences.isEmpty() ? Status.SKIP : Status.SUCCESS;
    }

    @Override
    public long score(CycleState state, PodInfo pod, NodeInfo node) {
        long sum = 0;
        for (Preference one : state.read(PREFERENCES)) {
            sum += one.weight * one.counts.count(node);
        }
        return sum;
    }

    @Override
    public void normalizeScores(CycleState state, PodInfo pod, long[] scores) {
        var range = Arrays.stream(scores).summaryStatistics();
        long width = range.getMax() - range.getMin();
        for (int i = 0; i < scores.length; i++) {
            scores[i] =
                    width == 0
                            ? 0
                            : (long)
                                    (MAX_NODE_SCORE
                                            * ((double) (scores[i] - range.getMin()) / width));
        }
    }

    @Override
    public void podAdded(PodInfo pod, NodeInfo node) {
        index.podAdded(pod, node);
    }

    @Override
    public void podRemoved(PodInfo pod, NodeInfo node) {
        index.podRemoved(pod, node);
    }

    @Override
    public void objectChanged(ClusterEvent<?> event) {
        index.objectChanged(event);
    }

    @Override
    public List<QueueingHint<?>> queueingHints() {
        return List.of(
                QueueingHint.on(Pod.class, ADD, UPDATE, DELETE).when(this::mayHelp),
                QueueingHint.on(Node.class, UPDATE, DELETE)
                        .when((_, event) -> event.changes(Fields::labels)),
                QueueingHint.on(Namespace.class, ADD, UPDATE, DELETE)
                        .when((_, event) -> event.changes(Fields::labels)));
    }

    private boolean mayHelp(PodInfo pod, ClusterEvent<Pod> event) {
        return event.changes(Fields::labels)
                && (event.after()
                                .filter(other ->
                                        selects(pod, AffinityTerm.Kind.REQUIRED_AFFINITY, other))
                                .isPresent()
                        || event.before().filter(other -> constrained(pod, other)).isPresent());
    }

    /** A wanted pod constrains too: once the last is gone, the pod may start a new group. */
    private boolean constrained(PodInfo pod, Pod other) {
        return selects(pod, AffinityTerm.Kind.REQUIRED_ANTI_AFFINITY, other)
                || selects(pod, AffinityTerm.Kind.REQUIRED_AFFINITY, other)
                || RequiredTerms.ofKind(
                                AffinityTerm.of(other), AffinityTerm.Kind.REQUIRED_ANTI_AFFINITY)
                        .stream()
                        .anyMatch(term -> index.selects(term, pod));
    }

    private boolean selects(PodInfo pod, AffinityTerm.Kind kind, Pod other) {
        return pod.affinityTerms().stream()
                .anyMatch(term ->
                        term.kind() == kind
                                && index.selects(
                                        term,
                                        ObjectKey.of(other).namespace(),
                                        Fields.labels(other)));
    }
}
