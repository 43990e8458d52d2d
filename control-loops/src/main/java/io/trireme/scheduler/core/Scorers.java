package io.trireme.scheduler.core;

import io.trireme.scheduler.framework.CycleState;
import io.trireme.scheduler.framework.ExtensionPoint;
import io.trireme.scheduler.framework.NodeInfo;
import io.trireme.scheduler.framework.Plugin;
import io.trireme.scheduler.framework.PodInfo;
import io.trireme.scheduler.framework.Status;

import java.util.ArrayList;
import java.util.List;

/** The PreScore and Score plugins of a profile. */
final class Scorers {
    /** Receives one plugin's normalized scores, in the order of the nodes. */
    @FunctionalInterface
    interface Sink {
        void accept(Enabled<Plugin.Score> plugin, long[] scores);
    }

    private final List<Enabled<Plugin.PreScore>> preScores;
    private final List<Enabled<Plugin.Score>> scores;
    private final ClusterCache cache;
    private final SharedResults<long[]> shared = new SharedResults<>();

    Scorers(ProfilePlugins plugins, ClusterCache cache) {
        this.preScores = plugins.at(ExtensionPoint.PRE_SCORE, Plugin.PreScore.class);
        this.scores = plugins.at(ExtensionPoint.SCORE, Plugin.Score.class);
        this.cache = cache;
    }

    /** Returns the Score plugins that did not skip the pod. */
    List<Enabled<Plugin.Score>> preScore(CycleState state, PodInfo pod, List<NodeInfo> nodes) {
        var active = new ArrayList<>(scores);
        for (Enabled<Plugin.PreScore> one : preScores) {
            Status status = one.plugin().preScore(state, pod, nodes);
            if (status.isSkip()) {
                active.removeIf(score -> score.name().equals(one.name()));
            } else if (!status.isSuccess()) {
                throw new PluginFailure(ExtensionPoint.PRE_SCORE, status.withPlugin(one.name()));
            }
        }
        return active;
    }

    void score(
            List<Enabled<Plugin.Score>> active,
            CycleState state,
            PodInfo pod,
            List<NodeInfo> nodes,
            Sink sink) {
        long[][] local =
                localScores(
                        active.stream()
                                .filter(one -> one.plugin() instanceof Plugin.NodeLocal)
                                .toList(),
                        state,
                        pod,
                        nodes);
        var values = new long[nodes.size()];
        int column = 0;
        for (Enabled<Plugin.Score> one : active) {
            Plugin.Score plugin = one.plugin();
            if (plugin instanceof Plugin.NodeLocal) {
                for (int i = 0; i < values.length; i++) {
                    values[i] = local[i][column];
                }
                column++;
            } else {
                for (int i = 0; i < values.length; i++) {
                    values[i] = plugin.score(state, pod, nodes.get(i));
                }
            }
            plugin.normalizeScores(state, pod, values);
            checkRange(one.name(), values);
            sink.accept(one, values);
        }
    }

    /** The raw scores by node and plugin. */
    private long[][] localScores(
            List<Enabled<Plugin.Score>> plugins,
            CycleState state,
            PodInfo pod,
            List<NodeInfo> nodes) {
        SharedResults.Table<long[]> table = shared.table(plugins, pod, cache.nodeCount());
        var rows = new long[nodes.size()][];
        for (int i = 0; i < rows.length; i++) {
            NodeInfo node = nodes.get(i);
            long generation = cache.generation(node.index());
            long[] row = table.find(node.index(), generation);
            if (row == null) {
                row = new long[plugins.size()];
                for (int column = 0; column < row.length; column++) {
                    row[column] = plugins.get(column).plugin().score(state, pod, node);
                }
                table.put(node.index(), generation, row);
            }
            rows[i] = row;
        }
        return rows;
    }

    private static void checkRange(String plugin, long[] values) {
        for (long value : values) {
            if (value < 0 || value > Plugin.MAX_NODE_SCORE) {
                throw new PluginFailure(
                        ExtensionPoint.SCORE,
                        Status.error("score " + value + " is not between 0 and 100")
                                .withPlugin(plugin));
            }
        }
    }
}
