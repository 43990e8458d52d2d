package io.trireme.scheduler.core;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Taint;
import io.trireme.api.pod.FencedPods;
import io.trireme.api.pod.PodOrigin;
import io.trireme.api.pod.PodStates;
import io.trireme.api.pod.Tolerations;
import io.trireme.client.ObjectKey;
import io.trireme.client.json.ObjectCodec;
import io.trireme.controllers.workload.NodeStates;
import io.trireme.controllers.workload.Owners;
import io.trireme.scheduler.framework.CycleState;
import io.trireme.scheduler.framework.Diagnosis;
import io.trireme.scheduler.framework.DisplacedPod;
import io.trireme.scheduler.framework.DisplacedPod.Fate;
import io.trireme.scheduler.framework.NodeInfo;
import io.trireme.scheduler.framework.PodInfo;
import io.trireme.scheduler.framework.Status;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * The loss of one node, played through in the cache and then undone. As in a real loss, the Node
 * remains with its taints and its evicted pods remain terminating, so both still count for topology
 * rules.
 */
final class NodeLossSimulation {
    private static final String UNREACHABLE = "node.kubernetes.io/unreachable";

    /** The search for a pod ends here, which bounds the cost of scoring. */
    private static final int FEASIBLE_MAX = 100;

    private record Result(Fate fate, String nodeName, String reason) {
        static Optional<Result> of(Fate fate, String reason) {
            return Optional.of(new Result(fate, "", reason));
        }
    }

    private final ClusterCache cache;
    private final Map<String, Framework> frameworks;
    private final NodeInfo lost;
    private final Function<Pod, Optional<String>> fenceObstacle;

    NodeLossSimulation(
            ClusterCache cache,
            Map<String, Framework> frameworks,
            NodeInfo lost,
            Function<Pod, Optional<String>> fenceObstacle) {
        this.cache = cache;
        this.frameworks = frameworks;
        this.lost = lost;
        this.fenceObstacle = fenceObstacle;
    }

    List<DisplacedPod> run() {
        Set<String> withPeers = controllersWithReadyPodsElsewhere(List.copyOf(lost.pods()));
        List<PodInfo> pods =
                lost.pods().stream()
                        .filter(pod -> !pod.terminating() || isStillMissed(pod, withPeers))
                        .sorted(
                                Comparator.comparingInt(PodInfo::priority)
                                        .reversed()
                                        .thenComparing(PodInfo::key))
                        .toList();
        Map<ObjectKey, Result> results = simulate(pods);
        return pods.stream()
                .map(pod -> {
                    Result result = results.get(pod.key());
                    return new DisplacedPod(
                            pod.pod(),
                            result.fate(),
                            result.nodeName(),
                            result.reason(),
                            withPeers.contains(controllerUid(pod)));
                })
                .toList();
    }

    /**
     * Whether a pod was evicted from a node that is down, and no other pod has taken its place.
     * Such a pod terminates until the node returns, and so long a StatefulSet cannot reuse its
     * name.
     */
    private boolean isStillMissed(PodInfo pod, Set<String> withPeers) {
        return !NodeStates.ready(lost.node())
                && PodStates.condition(pod.pod(), "DisruptionTarget").isPresent()
                && (controllerKind(pod).equals("StatefulSet")
                        || !withPeers.contains(controllerUid(pod)));
    }

    private Map<ObjectKey, Result> simulate(List<PodInfo> pods) {
        var results = new HashMap<ObjectKey, Result>();
        pods.forEach(pod -> findFixedFate(pod).ifPresent(fate -> results.put(pod.key(), fate)));
        List<PodInfo> replaced =
                pods.stream().filter(pod -> !results.containsKey(pod.key())).toList();
        Node original = lost.node();
        try {
            var _ = cache.putNode(unreachable(original));
            for (PodInfo pod : replaced) {
                cache.removePod(pod.key());
                if (!failsOver(pod.pod())) {
                    cache.putPod(evicted(pod));
                }
            }
            replaced.forEach(pod -> results.put(pod.key(), place(pod)));
            return results;
        } finally {
            for (PodInfo pod : replaced) {
                cache.removePod(evictedKey(pod));
                cache.putPod(pod);
            }
            var _ = cache.putNode(original);
        }
    }

    /** Empty if a controller replaces the pod and this scheduler places the replacement. */
    private Optional<Result> findFixedFate(PodInfo pod) {
        String kind = controllerKind(pod);
        boolean fenced = failsOver(pod.pod());
        if (kind.equals("DaemonSet") || PodOrigin.isMirror(pod.pod())) {
            return Result.of(Fate.ENDS, "it belongs to this node");
        } else if (kind.isEmpty()) {
            return Result.of(Fate.STAYS, "no controller replaces it");
        } else if (kind.equals("StatefulSet") && !fenced) {
            return Result.of(Fate.STAYS, whyStatefulPodStays(pod.pod()));
        } else if (!fenced && isNeverEvicted(pod.pod())) {
            return Result.of(Fate.STAYS, "it tolerates " + UNREACHABLE + " forever");
        } else if (!frameworks.containsKey(pod.schedulerName())) {
            return Result.of(Fate.UNKNOWN, "its scheduler is " + pod.schedulerName());
        }
        return Optional.empty();
    }

    /** A pod whose fenced failover has an obstacle fares like one that never asked for it. */
    private boolean failsOver(Pod pod) {
        return FencedPods.isRequested(pod) && fenceObstacle.apply(pod).isEmpty();
    }

    private String whyStatefulPodStays(Pod pod) {
        return fenceObstacle
                .apply(pod)
                .orElse(
                        "a StatefulSet's pod waits for an operator, unless it has the annotation %s: %s"
                                .formatted(FencedPods.ANNOTATION, FencedPods.FENCED));
    }

    private static boolean isNeverEvicted(Pod pod) {
        return Tolerations.of(pod).stream()
                .filter(one -> Tolerations.tolerates(one, taint(Tolerations.NO_EXECUTE)))
                .findFirst()
                .filter(one -> one.getTolerationSeconds() == null)
                .isPresent();
    }

    private Result place(PodInfo original) {
        PodInfo pod = replacement(original);
        Framework framework = frameworks.get(pod.schedulerName());
        Filters filters = framework.filters();
        var state = new CycleState();
        Filters.Prefiltered prefiltered = filters.preFilter(state, pod);
        if (!prefiltered.status().isSuccess()) {
            return new Result(Fate.UNSCHEDULABLE, "", prefiltered.status().message());
        }
        var feasible = new ArrayList<NodeInfo>();
        var rejections = new HashMap<String, Status>();
        for (NodeInfo node : cache.nodes()) {
            if (feasible.size() == FEASIBLE_MAX) {
                break;
            }
            if (node.name().equals(lost.name())
                    || !prefiltered
                            .nodeNames()
                            .map(all -> all.contains(node.name()))
                            .orElse(true)) {
                continue;
            }
            Status status = filters.runWithNominatedPods(filters.active(state), state, pod, node);
            if (status.isSuccess()) {
                feasible.add(node);
            } else {
                rejections.put(node.name(), status);
            }
        }
        if (feasible.isEmpty()) {
            Status others = Filters.excluded(prefiltered.restrictedBy());
            var diagnosis =
                    new Diagnosis(cache.nodeCount() - 1, rejections, others, false, Set.of());
            String reason = cache.nodeCount() == 1 ? "there is no other node" : diagnosis.message();
            return new Result(Fate.UNSCHEDULABLE, "", reason);
        }
        String best = best(framework.scorers(), state, pod, feasible).name();
        // The cache gets the original's fields, or it would hold a copy of each pod of the node.
        cache.putPod(
                new PodInfo(
                        original.pod(),
                        pod.key(),
                        best,
                        pod.priority(),
                        pod.requests(),
                        pod.nonZeroRequests(),
                        original.hostPorts(),
                        original.affinityTerms()));
        return new Result(Fate.MOVES, best, "");
    }

    private static NodeInfo best(
            Scorers scorers, CycleState state, PodInfo pod, List<NodeInfo> feasible) {
        var totals = new long[feasible.size()];
        scorers.score(
                scorers.preScore(state, pod, feasible),
                state,
                pod,
                feasible,
                (plugin, scores) -> {
                    for (int i = 0; i < totals.length; i++) {
                        totals[i] += plugin.weight() * scores[i];
                    }
                });
        int best = 0;
        for (int i = 1; i < totals.length; i++) {
            best = totals[i] > totals[best] ? i : best;
        }
        return feasible.get(best);
    }

    /** A replacement gets new claims for its templates, so the old ones do not restrict it. */
    private static PodInfo replacement(PodInfo pod) {
        Pod copy = ObjectCodec.copy(pod.pod());
        copy.getSpec().setNodeName(null);
        copy.getSpec().getVolumes().removeIf(volume -> volume.getEphemeral() != null);
        copy.getSpec()
                .getResourceClaims()
                .removeIf(claim -> claim.getResourceClaimTemplateName() != null);
        return PodInfo.of(copy);
    }

    private PodInfo evicted(PodInfo pod) {
        var metadata = new ObjectMeta();
        metadata.setNamespace(pod.namespace());
        metadata.setName(evictedKey(pod).name());
        metadata.setUid(pod.uid() + " evicted");
        metadata.setLabels(pod.labels());
        metadata.setOwnerReferences(pod.pod().getMetadata().getOwnerReferences());
        metadata.setDeletionTimestamp("1970-01-01T00:00:00Z");
        var copy = new Pod("v1", "Pod", metadata, pod.spec(), pod.pod().getStatus());
        return PodInfo.of(copy).on(lost.name());
    }

    /** No real pod has a space in its name. */
    private static ObjectKey evictedKey(PodInfo pod) {
        return new ObjectKey(pod.namespace(), pod.key().name() + " evicted");
    }

    private static Node unreachable(Node node) {
        return node.edit()
                .editOrNewSpec()
                .addToTaints(taint(Tolerations.NO_SCHEDULE), taint(Tolerations.NO_EXECUTE))
                .endSpec()
                .build();
    }

    private static Taint taint(String effect) {
        return new Taint(effect, UNREACHABLE, null, null);
    }

    private Set<String> controllersWithReadyPodsElsewhere(List<PodInfo> pods) {
        var wanted = new HashSet<>(pods.stream().map(NodeLossSimulation::controllerUid).toList());
        wanted.remove("");
        var found = new HashSet<String>();
        for (NodeInfo node : cache.nodes()) {
            if (found.size() == wanted.size()) {
                break;
            }
            if (!node.name().equals(lost.name())) {
                node.pods().stream()
                        .filter(pod -> wanted.contains(controllerUid(pod)))
                        .filter(pod -> !pod.terminating() && PodStates.serves(pod.pod()))
                        .forEach(pod -> found.add(controllerUid(pod)));
            }
        }
        return found;
    }

    private static String controllerKind(PodInfo pod) {
        return Owners.controllerOf(pod.pod()).map(OwnerReference::getKind).orElse("");
    }

    private static String controllerUid(PodInfo pod) {
        return Owners.controllerOf(pod.pod()).map(OwnerReference::getUid).orElse("");
    }
}
