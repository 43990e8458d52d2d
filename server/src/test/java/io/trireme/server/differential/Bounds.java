package io.trireme.server.differential;

import static io.trireme.server.differential.Fields.text;

import tools.jackson.databind.JsonNode;

import java.util.List;

/**
 * A range of pod counts: either what a workload allows, or the extremes that were seen.
 *
 * @param availableMin the lowest number of available pods
 * @param activeMax the highest number of pods that are neither finished nor terminating
 */
record Bounds(int availableMin, int activeMax) {
    /** The present counts of the pods that have an owner. */
    static Bounds of(List<JsonNode> pods) {
        var active =
                pods.stream()
                        .filter(pod -> pod.path("metadata").has("ownerReferences"))
                        .filter(pod -> !Fields.terminating(pod) && !Fields.finished(pod))
                        .toList();
        return new Bounds((int) active.stream().filter(Kubelets::available).count(), active.size());
    }

    /** The counts that {@code maxUnavailable} and {@code maxSurge} allow, or their equivalents. */
    static Bounds allowedBy(Kind kind, JsonNode workload) {
        int replicas = workload.at("/spec/replicas").asInt(0);
        return switch (kind) {
            case DEPLOYMENT ->
                    text(workload, "/spec/strategy/type").equals("Recreate")
                            ? new Bounds(0, replicas)
                            : rolling(workload.at("/spec/strategy"), replicas, false);
            case DAEMON_SET ->
                    rolling(
                            workload.at("/spec/updateStrategy"),
                            workload.at("/status/desiredNumberScheduled").asInt(0),
                            true);
            case STATEFUL_SET -> new Bounds(replicas - 1, replicas);
            case JOB -> new Bounds(0, workload.at("/spec/parallelism").asInt(0));
            default -> new Bounds(replicas, replicas);
        };
    }

    private static Bounds rolling(JsonNode strategy, int desired, boolean roundsUp) {
        int surge = count(text(strategy, "/rollingUpdate/maxSurge"), desired, true);
        int unavailable = count(text(strategy, "/rollingUpdate/maxUnavailable"), desired, roundsUp);
        return new Bounds(desired - Math.max(unavailable, surge == 0 ? 1 : 0), desired + surge);
    }

    private static int count(String value, int total, boolean roundsUp) {
        int number = Integer.parseInt("0" + value.replace("%", ""));
        return value.endsWith("%") ? (number * total + (roundsUp ? 99 : 0)) / 100 : number;
    }

    Bounds widen(Bounds other) {
        return new Bounds(
                Math.min(availableMin, other.availableMin), Math.max(activeMax, other.activeMax));
    }
}
