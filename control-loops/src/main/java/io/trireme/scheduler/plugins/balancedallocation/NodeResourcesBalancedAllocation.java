package io.trireme.scheduler.plugins.balancedallocation;

import io.trireme.api.pod.Amounts;
import io.trireme.scheduler.framework.CycleState;
import io.trireme.scheduler.framework.NodeInfo;
import io.trireme.scheduler.framework.Plugin;
import io.trireme.scheduler.framework.PluginArguments;
import io.trireme.scheduler.framework.PodInfo;
import io.trireme.scheduler.framework.Resources;
import io.trireme.scheduler.framework.Status;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Prefers nodes on which the pod evens out the utilization of the resources. A node whose balance
 * does not change scores 75.
 */
public final class NodeResourcesBalancedAllocation
        implements Plugin.PreScore, Plugin.Score, Plugin.NodeLocal {
    private final List<String> resources = new ArrayList<>();

    public NodeResourcesBalancedAllocation(PluginArguments arguments) {
        for (PluginArguments resource : arguments.objects("resources")) {
            String name = resource.string("name", "");
            if (name.isEmpty() || resources.contains(name)) {
                throw resource.invalid("name", "must be set and unique");
            }
            resource.integer("weight", 1, 0, 1);
            resources.add(name);
        }
        if (resources.isEmpty()) {
            resources.addAll(List.of(Amounts.CPU, Amounts.MEMORY));
        }
    }

    /** Pods without requests are skipped: they would all go to the best-balanced node. */
    @Override
    public Status preScore(CycleState state, PodInfo pod, List<NodeInfo> feasible) {
        return resources.stream().allMatch(name -> pod.requests().amount(name) == 0)
                ? Status.SKIP
                : Status.SUCCESS;
    }

    @Override
    public long score(CycleState state, PodInfo pod, NodeInfo node) {
        var before = new double[resources.size()];
        var after = new double[resources.size()];
        int count = 0;
        for (String name : resources) {
            long total = node.allocatable().amount(name);
            long wanted = pod.requests().amount(name);
            if (total > 0 && (wanted > 0 || !Resources.isScalar(name))) {
                long used = node.requested().amount(name);
                before[count] = Math.min(1, (double) used / total);
                after[count++] = Math.min(1, (double) Amounts.saturatedSum(used, wanted) / total);
            }
        }
        int half = MAX_NODE_SCORE / 2;
        return half + (half + balance(after, count) - balance(before, count)) / 2;
    }

    /** 100 times (1 minus the standard deviation). */
    private static long balance(double[] fractions, int count) {
        double deviation = 0;
        if (count == 2) {
            deviation = Math.abs((fractions[0] - fractions[1]) / 2);
        } else if (count > 2) {
            double mean = Arrays.stream(fractions, 0, count).reduce(0, Double::sum) / count;
            double squares =
                    Arrays.stream(fractions, 0, count)
                            .map(one -> (one - mean) * (one - mean))
                            .reduce(0, Double::sum);
            deviation = Math.sqrt(squares / count);
        }
        return (long) ((1 - deviation) * MAX_NODE_SCORE);
    }

    @Override
    public Object signature(PodInfo pod) {
        return pod.requests();
    }
}
