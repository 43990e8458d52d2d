package io.trireme.controllers.podgc;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.api.pod.FencedPods;
import io.trireme.api.pod.PodStates;
import io.trireme.controllers.workload.NodeStates;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Which pods to remove.
 *
 * @param remove with the reason for each; ORPHANED ones need a look at the server first
 * @param missingSince nodes that pods name and that are not there, and since when; to be handed to
 *     the next plan
 */
record PodGcPlan(Map<Pod, Reason> remove, SortedMap<String, Instant> missingSince) {
    /** Why a pod is removed. */
    enum Reason {
        ORPHANED,
        NEVER_SCHEDULED,
        OUT_OF_SERVICE,
        FINISHED
    }

    /**
     * A Lease may be deleted with its Node, so wait out the longest deadline: that of an agent's
     * restart.
     */
    private static final Duration FENCED_QUARANTINE = Duration.ofSeconds(100);

    static PodGcPlan of(
            PodGcConfig config,
            List<Pod> pods,
            Map<String, Node> nodes,
            SortedMap<String, Instant> missingBefore,
            Instant now) {
        Map<Pod, Reason> remove = new LinkedHashMap<>();
        SortedMap<String, Instant> missing = new TreeMap<>();
        List<Pod> finished = new ArrayList<>();
        for (Pod pod : pods) {
            String node = PodStates.node(pod);
            if (!node.isEmpty() && !nodes.containsKey(node)) {
                missing.putIfAbsent(node, missingBefore.getOrDefault(node, now));
            }
            Optional<Reason> reason = reason(config, pod, nodes, missing, now);
            if (reason.isPresent()) {
                remove.put(pod, reason.get());
            } else if (PodStates.finished(pod) && !PodStates.terminating(pod)) {
                finished.add(pod);
            }
        }
        if (config.finishedPodsMax() > 0 && finished.size() > config.finishedPodsMax()) {
            finished.stream()
                    .sorted(evictedThenOldest())
                    .limit(finished.size() - config.finishedPodsMax())
                    .forEach(pod -> remove.put(pod, Reason.FINISHED));
        }
        return new PodGcPlan(remove, missing);
    }

    private static Optional<Reason> reason(
            PodGcConfig config,
            Pod pod,
            Map<String, Node> nodes,
            SortedMap<String, Instant> missing,
            Instant now) {
        if (isLetGo(pod)) {
            return Optional.empty();
        }
        String node = PodStates.node(pod);
        if (node.isEmpty()) {
            return PodStates.terminating(pod)
                    ? Optional.of(Reason.NEVER_SCHEDULED)
                    : Optional.empty();
        }
        Instant since = missing.get(node);
        if (since != null) {
            Duration missed = Duration.between(since, now);
            boolean mayRun =
                    FencedPods.isRequested(pod)
                            && !PodStates.finished(pod)
                            && missed.compareTo(FENCED_QUARANTINE) < 0;
            boolean over = !mayRun && missed.compareTo(config.quarantine()) >= 0;
            return over ? Optional.of(Reason.ORPHANED) : Optional.empty();
        }
        if (PodStates.terminating(pod) && outOfService(nodes.get(node))) {
            return Optional.of(Reason.OUT_OF_SERVICE);
        }
        return Optional.empty();
    }

    /** Whether all was done for a pod and only finalizers hold it, which are others' matter. */
    private static boolean isLetGo(Pod pod) {
        Long grace = pod.getMetadata().getDeletionGracePeriodSeconds();
        return PodStates.terminating(pod) && PodStates.finished(pod) && grace != null && grace == 0;
    }

    private static boolean outOfService(Node node) {
        return !NodeStates.ready(node) && FencedPods.isDeclaredOff(node);
    }

    private static Comparator<Pod> evictedThenOldest() {
        return Comparator.comparing((Pod pod) -> !"Evicted".equals(pod.getStatus().getReason()))
                .thenComparing(pod -> pod.getMetadata().getCreationTimestamp())
                .thenComparing(pod -> pod.getMetadata().getName());
    }
}
