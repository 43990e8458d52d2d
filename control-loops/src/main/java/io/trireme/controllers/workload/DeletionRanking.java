package io.trireme.controllers.workload;

import static java.util.Comparator.naturalOrder;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.api.pod.PodStates;
import io.trireme.api.pod.Timestamps;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BinaryOperator;

/**
 * The order in which a ReplicaSet gives up pods, as Kubernetes ranks them: not assigned first; then
 * Pending, Unknown, Running; not ready; lower deletion cost; on the node with more of its pods;
 * ready for a shorter time; more restarts, of containers and then of sidecars; younger.
 *
 * <p>Times are compared by powers of two, and within one the uid decides, but restarts do for pods
 * that got ready in the same second. Pair by pair that goes in circles; here those of a second stay
 * together, in the place of their least uid.
 */
public final class DeletionRanking {
    private static final String DELETION_COST = "controller.kubernetes.io/pod-deletion-cost";

    private static final long AGE_SECONDS_MAX = Long.MAX_VALUE / 1_000_000_000 - 1;

    private static final Comparator<Pod> LEAST_STARTED_FIRST =
            Comparator.comparing((Pod pod) -> !PodStates.node(pod).isEmpty())
                    .thenComparingInt(DeletionRanking::phaseRank)
                    .thenComparing(PodStates::ready);

    private static final Comparator<Pod> MOST_RESTARTS_FIRST =
            Comparator.comparingInt(PodStates::maxRestarts)
                    .thenComparingInt(PodStates::maxSidecarRestarts)
                    .reversed();

    private DeletionRanking() {}

    /**
     * The first {@code count} pods to delete.
     *
     * @param active the pods to choose from
     * @param related active pods of all sets of the same owner, which decide how full a node is
     */
    public static List<Pod> choose(List<Pod> active, List<Pod> related, int count, Instant now) {
        if (count >= active.size()) {
            return active;
        }
        Map<String, Integer> podsByNode = new HashMap<>();
        for (Pod pod : related) {
            podsByNode.merge(PodStates.node(pod), 1, Integer::sum);
        }
        Map<Instant, String> uidByReadyTime = new HashMap<>();
        for (Pod pod : active) {
            PodStates.readySince(pod)
                    .ifPresent(since ->
                            uidByReadyTime.merge(
                                    since, uid(pod), BinaryOperator.minBy(naturalOrder())));
        }
        return active.stream().sorted(order(podsByNode, uidByReadyTime, now)).limit(count).toList();
    }

    /**
     * The first {@code count} pods that a Job deletes. It ignores deletion costs and nodes, and
     * compares times exactly, so that it keeps the pods that have done the most work.
     */
    public static List<Pod> chooseForJob(List<Pod> active, int count) {
        Comparator<Instant> latestFirst = Comparator.reverseOrder();
        Comparator<Pod> order =
                LEAST_STARTED_FIRST
                        .thenComparing(
                                pod -> PodStates.readySince(pod).orElse(Instant.MAX), latestFirst)
                        .thenComparing(MOST_RESTARTS_FIRST)
                        .thenComparing(pod -> created(pod).orElse(Instant.MAX), latestFirst)
                        .thenComparing(pod -> pod.getMetadata().getName());
        return count <= 0 ? List.of() : active.stream().sorted(order).limit(count).toList();
    }

    private static Comparator<Pod> order(
            Map<String, Integer> podsByNode, Map<Instant, String> uidByReadyTime, Instant now) {
        return LEAST_STARTED_FIRST
                .thenComparingInt(DeletionRanking::deletionCost)
                .thenComparingInt(pod -> -podsByNode.getOrDefault(PodStates.node(pod), 0))
                .thenComparingInt(pod -> ageRank(PodStates.readySince(pod), now))
                .thenComparing(pod -> PodStates.readySince(pod).map(uidByReadyTime::get).orElse(""))
                .thenComparing(MOST_RESTARTS_FIRST)
                .thenComparingInt(pod -> ageRank(created(pod), now))
                .thenComparing(DeletionRanking::uid);
    }

    private static String uid(Pod pod) {
        return pod.getMetadata().getUid();
    }

    private static int phaseRank(Pod pod) {
        return switch (PodStates.phase(pod)) {
            case "Running" -> 2;
            case "Unknown" -> 1;
            default -> 0;
        };
    }

    private static int deletionCost(Pod pod) {
        Map<String, String> annotations = pod.getMetadata().getAnnotations();
        String cost = annotations == null ? null : annotations.get(DELETION_COST);
        if (cost == null) {
            return 0;
        }
        try {
            return Integer.parseInt(cost);
        } catch (NumberFormatException e) {
            // The API server refuses a malformed cost; one written before that rule counts as none.
            return 0;
        }
    }

    private static Optional<Instant> created(Pod pod) {
        return Timestamps.parse(pod.getMetadata().getCreationTimestamp());
    }

    /** Unknown comes first, then younger; ages between two powers of two nanoseconds are equal. */
    private static int ageRank(Optional<Instant> since, Instant now) {
        if (since.isEmpty()) {
            return -1;
        }
        long nanos = Math.max(0, nanos(Duration.between(since.get(), now)));
        return Long.SIZE - Long.numberOfLeadingZeros(nanos);
    }

    /** Saturates: a pod's status may carry a time that is centuries away. */
    private static long nanos(Duration age) {
        return Math.clamp(age.toSeconds(), -1, AGE_SECONDS_MAX) * 1_000_000_000 + age.toNanosPart();
    }
}
