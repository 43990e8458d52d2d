package io.trireme.scheduler.plugins.podtopologyspread;

import static io.trireme.scheduler.framework.ClusterEvent.Action.ADD;
import static io.trireme.scheduler.framework.ClusterEvent.Action.DELETE;
import static io.trireme.scheduler.framework.ClusterEvent.Action.UPDATE;
import static io.trireme.scheduler.framework.Fields.orEmpty;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.TopologySpreadConstraint;
import io.trireme.api.pod.Tolerations;
import io.trireme.scheduler.framework.ClusterEvent;
import io.trireme.scheduler.framework.CycleState;
import io.trireme.scheduler.framework.Fields;
import io.trireme.scheduler.framework.Handle;
import io.trireme.scheduler.framework.NodeInfo;
import io.trireme.scheduler.framework.Plugin;
import io.trireme.scheduler.framework.PluginArguments;
import io.trireme.scheduler.framework.PodInfo;
import io.trireme.scheduler.framework.PreFilterResult;
import io.trireme.scheduler.framework.QueueingHint;
import io.trireme.scheduler.framework.Selector;
import io.trireme.scheduler.framework.Status;
import io.trireme.scheduler.topology.DomainCounts;
import io.trireme.scheduler.topology.DomainIndex;
import io.trireme.scheduler.topology.Partition;
import io.trireme.scheduler.topology.PodsByLabels;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Spreads pods over topology domains: hard constraints filter, and soft ones score. */
public final class PodTopologySpread
        implements Plugin.PreFilter, Plugin.Filter, Plugin.PreScore, Plugin.Score, Plugin.Indexing {
    /** The raw score of a node that lacks a topology label. */
    private static final long IGNORED = -1;

    /**
     * @param weight grows with the number of domains, so that small domains are not outweighed
     */
    private record Preference(DomainCounts counts, double weight, int maxSkew) {}

    private record Preferences(List<Preference> all, boolean needsAllLabels) {}

    private static final CycleState.Key<List<SkewCheck>> CHECKS =
            new CycleState.Key<>("PreFilterPodTopologySpread");
    private static final CycleState.Key<Preferences> PREFERENCES =
            new CycleState.Key<>("PreScorePodTopologySpread");

    private final DefaultConstraints defaults;
    private final DomainIndex index;
    private final PodsByLabels pods = new PodsByLabels();

    public PodTopologySpread(PluginArguments arguments, Handle handle) {
        defaults = new DefaultConstraints(arguments, handle.informers());
        index = new DomainIndex(handle.snapshot());
    }

    private List<SpreadConstraint> constraints(PodInfo pod, String action) {
        List<TopologySpreadConstraint> own = orEmpty(pod.spec().getTopologySpreadConstraints());
        List<TopologySpreadConstraint> sources =
                (own.isEmpty() ? defaults.constraints() : own)
                        .stream().filter(one -> action.equals(one.getWhenUnsatisfiable())).toList();
        if (sources.isEmpty()) {
            return List.of();
        }
        List<String> keys =
                needsAllLabels(pod)
                        ? sources.stream().map(TopologySpreadConstraint::getTopologyKey).toList()
                        : List.of();
        if (!own.isEmpty()) {
            return sources.stream()
                    .map(one ->
                            SpreadConstraint.of(
                                    pod, one, SpreadConstraint.selector(pod, one), keys))
                    .toList();
        }
        Selector deduced = defaults.selector(pod);
        return deduced.matchesEverything()
                ? List.of()
                : sources.stream()
                        .map(one -> SpreadConstraint.of(pod, one, deduced, keys))
                        .toList();
    }

    private boolean needsAllLabels(PodInfo pod) {
        return !defaults.isSystem()
                || !orEmpty(pod.spec().getTopologySpreadConstraints()).isEmpty();
    }

    private DomainCounts count(SpreadConstraint.Peers peers, Partition partition) {
        return index.counts(
                peers, partition, () -> pods.select(peers.namespace()::equals, peers.selector()));
    }

    @Override
    public PreFilterResult preFilter(CycleState state, PodInfo pod) {
        var checks = new ArrayList<SkewCheck>();
        for (SpreadConstraint one : constraints(pod, DefaultConstraints.HARD)) {
            checks.add(
                    new SkewCheck(
                            one,
                            count(one.peers(), one.partition()),
                            one.peers().selector().matches(pod.labels()) ? 1 : 0,
                            0));
        }
        state.write(CHECKS, checks);
        return checks.isEmpty() ? PreFilterResult.SKIP : PreFilterResult.SUCCESS;
    }

    @Override
    public void addPod(CycleState state, PodInfo pod, PodInfo added, NodeInfo node) {
        state.write(
                CHECKS, state.read(CHECKS).stream().map(one -> one.with(added, node, 1)).toList());
    }

    @Override
    public void removePod(CycleState state, PodInfo pod, PodInfo removed, NodeInfo node) {
        state.write(
                CHECKS,
                state.read(CHECKS).stream().map(one -> one.with(removed, node, -1)).toList());
    }

    @Override
    public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
        for (SkewCheck check : state.read(CHECKS)) {
            Status status = check.check(node);
            if (!status.isSuccess()) {
                return status;
            }
        }
        return Status.SUCCESS;
    }

    @Override
    public Status preScore(CycleState state, PodInfo pod, List<NodeInfo> feasible) {
        List<SpreadConstraint> constraints = constraints(pod, DefaultConstraints.SOFT);
        if (constraints.isEmpty()) {
            return Status.SKIP;
        }
        List<DomainCounts> counts =
                constraints.stream()
                        .map(one ->
                                count(
                                        one.peers(),
                                        isByHostname(one)
                                                ? Partition.byNode(DefaultConstraints.HOSTNAME)
                                                : one.partition()))
                        .toList();
        var scored = new ArrayList<>(feasible);
        if (needsAllLabels(pod)) {
            counts.forEach(one -> scored.removeIf(node -> !one.hasDomain(node)));
        }
        var preferences = new ArrayList<Preference>();
        for (int i = 0; i < counts.size(); i++) {
            int domains =
                    isByHostname(constraints.get(i))
                            ? scored.size()
                            : counts.get(i).distinctDomains(scored);
            preferences.add(
                    new Preference(
                            counts.get(i), Math.log(domains + 2.0), constraints.get(i).maxSkew()));
        }
        state.write(PREFERENCES, new Preferences(preferences, needsAllLabels(pod)));
        return Status.SUCCESS;
    }

    private static boolean isByHostname(SpreadConstraint constraint) {
        return DefaultConstraints.HOSTNAME.equals(constraint.partition().key());
    }

    @Override
    public long score(CycleState state, PodInfo pod, NodeInfo node) {
        Preferences preferences = state.read(PREFERENCES);
        double crowding = 0;
        for (Preference one : preferences.all) {
            if (one.counts.hasDomain(node)) {
                crowding += one.counts.count(node) * one.weight + (one.maxSkew - 1);
            } else if (preferences.needsAllLabels) {
                return IGNORED;
            }
        }
        return Math.round(crowding);
    }

    @Override
    public void normalizeScores(CycleState state, PodInfo pod, long[] scores) {
        long lowest = Long.MAX_VALUE;
        long highest = 0;
        for (long score : scores) {
            if (score != IGNORED) {
                lowest = Math.min(lowest, score);
                highest = Math.max(highest, score);
            }
        }
        for (int i = 0; i < scores.length; i++) {
            if (scores[i] == IGNORED) {
                scores[i] = 0;
            } else {
                scores[i] =
                        highest == 0
                                ? MAX_NODE_SCORE
                                : MAX_NODE_SCORE * (highest + lowest - scores[i]) / highest;
            }
        }
    }

    @Override
    public void podAdded(PodInfo pod, NodeInfo node) {
        pods.add(pod);
        index.podAdded(pod, node);
    }

    @Override
    public void podRemoved(PodInfo pod, NodeInfo node) {
        pods.remove(pod);
        index.podRemoved(pod, node);
    }

    @Override
    public void objectChanged(ClusterEvent<?> event) {
        index.objectChanged(event);
    }

    @Override
    public List<QueueingHint<?>> queueingHints() {
        return List.of(
                QueueingHint.on(Pod.class, ADD, UPDATE, DELETE).when(this::concernsPeer),
                QueueingHint.on(Node.class, UPDATE, DELETE)
                        .when((_, event) ->
                                event.changes(Fields::labels)
                                        || event.changes(Tolerations::taints)));
    }

    private boolean concernsPeer(PodInfo pod, ClusterEvent<Pod> event) {
        if (!pod.namespace().equals(event.object().getMetadata().getNamespace())) {
            return false;
        }
        Map<String, String> before = Fields.labels(event.before().orElse(event.object()));
        Map<String, String> after = Fields.labels(event.object());
        return constraints(pod, DefaultConstraints.HARD).stream()
                .map(one -> one.peers().selector())
                .anyMatch(selector -> selector.matches(before) || selector.matches(after));
    }
}
