package io.trireme.scheduler.core;

import io.fabric8.kubernetes.api.model.Node;
import io.trireme.client.ObjectKey;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * All nodes with what runs on them, kept by the informers' handlers and by the scheduler's own
 * assumptions. A pod that was assumed on a node stays there until the watch shows it, or it is
 * forgotten. Pods of nodes that are not known yet are remembered for when they come.
 */
public final class ClusterNodes {
    private static final int SHARES_MAX = 1000;

    private record Placed(Share share, String node) {}

    private final Map<String, NodeState> nodes = new TreeMap<>();
    private final Map<ObjectKey, Placed> placedByKey = new HashMap<>();
    private final Map<String, Map<ObjectKey, Share>> sharesByNode = new HashMap<>();

    /** The last different ones, so that equal ones are kept once: a cluster has many pods. */
    private final Map<Share, Share> shares =
            new LinkedHashMap<>(16, 0.75f, true) {
                @Override
                protected boolean removeEldestEntry(Map.Entry<Share, Share> eldest) {
                    return size() > SHARES_MAX;
                }
            };

    /** All nodes in name order. */
    public synchronized List<NodeState> snapshot() {
        return List.copyOf(nodes.values());
    }

    public synchronized void put(Node node) {
        String name = node.getMetadata().getName();
        NodeState known = nodes.get(name);
        nodes.put(name, known == null ? count(node) : known.withNode(node));
    }

    private NodeState count(Node node) {
        String name = node.getMetadata().getName();
        NodeState state = NodeState.of(node);
        for (Share share : sharesByNode.getOrDefault(name, Map.of()).values()) {
            state = state.with(share);
        }
        return state;
    }

    public synchronized void remove(Node node) {
        nodes.remove(node.getMetadata().getName());
    }

    /** Counts a pod on a node; one that is there already is counted anew. */
    public synchronized void place(PodRequest pod, String node) {
        release(pod.key());
        Share share = shares.computeIfAbsent(Share.of(pod), one -> one);
        placedByKey.put(pod.key(), new Placed(share, node));
        sharesByNode.computeIfAbsent(node, _ -> new HashMap<>()).put(pod.key(), share);
        nodes.computeIfPresent(node, (_, state) -> state.with(share));
    }

    /** Takes a pod off its node, if it is on one. */
    public synchronized void release(ObjectKey key) {
        Placed placed = placedByKey.remove(key);
        if (placed == null) {
            return;
        }
        sharesByNode.computeIfPresent(
                placed.node(),
                (_, placedThere) -> {
                    placedThere.remove(key);
                    return placedThere.isEmpty() ? null : placedThere;
                });
        nodes.computeIfPresent(
                placed.node(),
                (_, state) ->
                        state.saturated() ? count(state.node()) : state.without(placed.share()));
    }

    public synchronized Optional<String> nodeOf(ObjectKey key) {
        return Optional.ofNullable(placedByKey.get(key)).map(Placed::node);
    }
}
