package io.trireme.scheduler.core;

import io.trireme.client.ObjectKey;
import io.trireme.scheduler.framework.NodeInfo;
import io.trireme.scheduler.framework.Nominator;
import io.trireme.scheduler.framework.PodInfo;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** The nominated node of each pending pod that has one. */
final class Nominations implements Nominator {
    private final Map<ObjectKey, String> nodeByPod = new HashMap<>();
    private final Map<String, Map<ObjectKey, PodInfo>> podsByNode = new HashMap<>();
    private final Consumer<PodInfo> released;
    private final Consumer<PodInfo> cleared;

    /**
     * @param released hears of a pod that has stopped reserving a node, or has lost its labels
     * @param cleared hears of a nomination that a plugin cleared
     */
    Nominations(Consumer<PodInfo> released, Consumer<PodInfo> cleared) {
        this.released = released;
        this.cleared = cleared;
    }

    /** The empty node name removes the nomination. */
    void set(PodInfo pod, String nodeName) {
        String before = nodeByPod.remove(pod.key());
        PodInfo earlier = before == null ? pod : podsByNode.get(before).get(pod.key());
        if (before != null) {
            podsByNode.computeIfPresent(
                    before,
                    (_, pods) -> {
                        pods.remove(pod.key());
                        return pods.isEmpty() ? null : pods;
                    });
        }
        if (!nodeName.isEmpty()) {
            nodeByPod.put(pod.key(), nodeName);
            podsByNode.computeIfAbsent(nodeName, _ -> new LinkedHashMap<>()).put(pod.key(), pod);
        }
        if (before != null
                && (!before.equals(nodeName) || !earlier.labels().equals(pod.labels()))) {
            released.accept(earlier);
        }
    }

    boolean hasAny(NodeInfo node) {
        return !podsByNode.isEmpty() && podsByNode.containsKey(node.name());
    }

    @Override
    public boolean isEmpty() {
        return nodeByPod.isEmpty();
    }

    @Override
    public List<PodInfo> nominatedPods(String nodeName) {
        return List.copyOf(podsByNode.getOrDefault(nodeName, Map.of()).values());
    }

    @Override
    public Optional<String> nominatedNode(ObjectKey pod) {
        return Optional.ofNullable(nodeByPod.get(pod));
    }

    @Override
    public void clearNomination(PodInfo pod) {
        if (nodeByPod.containsKey(pod.key())) {
            set(pod, "");
            cleared.accept(pod);
        }
    }
}
