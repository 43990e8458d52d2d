package io.trireme.scheduler.plugins.noderesourcesfit;

import io.trireme.api.pod.Amounts;
import io.trireme.scheduler.framework.NodeInfo;
import io.trireme.scheduler.framework.Plugin;
import io.trireme.scheduler.framework.PluginArguments;
import io.trireme.scheduler.framework.PodInfo;
import io.trireme.scheduler.framework.Resources;
import io.trireme.scheduler.framework.Scores;

import java.util.ArrayList;
import java.util.List;

/** The weighted mean of a node's scores for each resource, by its utilization with the pod. */
final class ScoringStrategy {
    private enum Type {
        LEAST_ALLOCATED,
        MOST_ALLOCATED,
        REQUESTED_TO_CAPACITY_RATIO
    }

    private record Weighted(String resource, long weight) {}

    private record Point(long utilization, long score) {}

    private static final int SHAPE_SCORE_MAX = 10;

    private final Type type;
    private final List<Weighted> resources = new ArrayList<>();
    private final List<Point> shape = new ArrayList<>();

    ScoringStrategy(PluginArguments arguments) {
        String name = arguments.string("type", "LeastAllocated");
        type =
                switch (name) {
                    case "LeastAllocated" -> Type.LEAST_ALLOCATED;
                    case "MostAllocated" -> Type.MOST_ALLOCATED;
                    case "RequestedToCapacityRatio" -> Type.REQUESTED_TO_CAPACITY_RATIO;
                    default ->
                            throw arguments.invalid(
                                    "type",
                                    "\""
                                            + name
                                            + "\" is not LeastAllocated, MostAllocated or RequestedToCapacityRatio");
                };
        for (PluginArguments resource : arguments.objects("resources")) {
            if (resource.string("name", "").isEmpty()) {
                throw resource.invalid("name", "is required");
            }
            resources.add(
                    new Weighted(
                            resource.string("name", ""),
                            Math.max(1, resource.integer("weight", 1, 0, 100))));
        }
        if (resources.isEmpty()) {
            resources.addAll(
                    List.of(new Weighted(Amounts.CPU, 1), new Weighted(Amounts.MEMORY, 1)));
        }
        readShape(arguments.object("requestedToCapacityRatio"));
    }

    private void readShape(PluginArguments ratio) {
        for (PluginArguments point : ratio.objects("shape")) {
            long utilization = point.integer("utilization", 0, 0, 100);
            if (!shape.isEmpty() && utilization <= shape.getLast().utilization) {
                throw point.invalid("utilization", "values must be sorted in increasing order");
            }
            shape.add(
                    new Point(
                            utilization,
                            point.integer("score", 0, 0, SHAPE_SCORE_MAX)
                                    * Plugin.MAX_NODE_SCORE
                                    / SHAPE_SCORE_MAX));
        }
        if (shape.isEmpty() == (type == Type.REQUESTED_TO_CAPACITY_RATIO)) {
            throw ratio.invalid(
                    "shape",
                    "must have points if and only if the type is RequestedToCapacityRatio");
        }
    }

    long score(PodInfo pod, NodeInfo node) {
        long sum = 0;
        long weights = 0;
        for (Weighted one : resources) {
            long total = node.allocatable().amount(one.resource);
            long wanted = pod.nonZeroRequests().amount(one.resource);
            if (total == 0 || (wanted == 0 && Resources.isScalar(one.resource))) {
                continue;
            }
            long used =
                    Math.min(
                            total,
                            Amounts.saturatedSum(
                                    node.nonZeroRequested().amount(one.resource), wanted));
            long score =
                    switch (type) {
                        case LEAST_ALLOCATED -> Scores.percent(total - used, total);
                        case MOST_ALLOCATED -> Scores.percent(used, total);
                        case REQUESTED_TO_CAPACITY_RATIO ->
                                interpolate(Scores.percent(used, total));
                    };
            // As in Kubernetes, a resource that the shape scores 0 does not lower the mean.
            if (score > 0 || type != Type.REQUESTED_TO_CAPACITY_RATIO) {
                sum += score * one.weight;
                weights += one.weight;
            }
        }
        if (weights == 0) {
            return 0;
        }
        return type == Type.REQUESTED_TO_CAPACITY_RATIO
                ? Math.round((double) sum / weights)
                : sum / weights;
    }

    private long interpolate(long utilization) {
        Point left = shape.getFirst();
        if (utilization <= left.utilization) {
            return left.score;
        }
        for (Point right : shape) {
            if (utilization <= right.utilization) {
                return left.score
                        + (right.score - left.score)
                                * (utilization - left.utilization)
                                / (right.utilization - left.utilization);
            }
            left = right;
        }
        return left.score;
    }
}
