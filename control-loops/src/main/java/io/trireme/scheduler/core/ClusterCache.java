package io.trireme.scheduler.core;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeStatus;
import io.trireme.client.ObjectKey;
import io.trireme.controllers.workload.PodClaims;
import io.trireme.scheduler.framework.ClusterEvent;
import io.trireme.scheduler.framework.Fields;
import io.trireme.scheduler.framework.NodeInfo;
import io.trireme.scheduler.framework.Plugin;
import io.trireme.scheduler.framework.PodInfo;
import io.trireme.scheduler.framework.Snapshot;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The nodes and the bound and assumed pods, updated one change at a time. */
final class ClusterCache implements Snapshot {
    private final Map<String, NodeInfo> nodesByName = new LinkedHashMap<>();
    private final Map<ObjectKey, PodInfo> pods = new HashMap<>();

    /** Pods whose node is not known, by its name. */
    private final Map<String, Map<ObjectKey, PodInfo>> orphans = new HashMap<>();

    private final Map<ObjectKey, Map<ObjectKey, PodInfo>> podsByClaim = new HashMap<>();
    private final List<Plugin.Indexing> indexes = new ArrayList<>();

    /** Null from a change of the nodes or their zones until the next read. */
    private List<NodeInfo> ordered;

    /** The generation of each node's last change, by index; valid while {@code ordered} is. */
    private long[] changedAt = new long[0];

    private long generation;

    void addIndex(Plugin.Indexing index) {
        indexes.add(index);
    }

    @Override
    public List<NodeInfo> nodes() {
        if (ordered == null) {
            ordered = interleaveZones();
            for (int i = 0; i < ordered.size(); i++) {
                ordered.get(i).setIndex(i);
            }
            changedAt = new long[ordered.size()];
            Arrays.fill(changedAt, ++generation);
        }
        return ordered;
    }

    /** Any run of consecutive nodes, as a sampling search visits them, covers all zones. */
    private List<NodeInfo> interleaveZones() {
        var zones = new LinkedHashMap<String, Deque<NodeInfo>>();
        for (NodeInfo node : nodesByName.values()) {
            zones.computeIfAbsent(zone(node.node()), _ -> new ArrayDeque<>()).add(node);
        }
        var order = new ArrayList<NodeInfo>(nodesByName.size());
        var turns = new ArrayDeque<>(zones.values());
        while (!turns.isEmpty()) {
            Deque<NodeInfo> zone = turns.remove();
            order.add(zone.remove());
            if (!zone.isEmpty()) {
                turns.add(zone);
            }
        }
        return List.copyOf(order);
    }

    private static String zone(Node node) {
        return Fields.labels(node).getOrDefault("topology.kubernetes.io/zone", "");
    }

    /** A number that is new whenever the node at this index, or its pods, changed. */
    long generation(int index) {
        return changedAt[index];
    }

    private void touch(NodeInfo node) {
        if (ordered != null) {
            changedAt[node.index()] = ++generation;
        }
    }

    @Override
    public Optional<NodeInfo> findNode(String name) {
        return Optional.ofNullable(nodesByName.get(name));
    }

    @Override
    public Collection<PodInfo> podsUsingClaim(ObjectKey claim) {
        return podsByClaim.getOrDefault(claim, Map.of()).values();
    }

    int nodeCount() {
        return nodesByName.size();
    }

    int podCount() {
        return pods.size();
    }

    /** Returns the change, unless it cannot affect scheduling, as a heartbeat cannot. */
    Optional<ClusterEvent<Node>> putNode(Node node) {
        NodeInfo info = nodesByName.get(node.getMetadata().getName());
        if (info == null) {
            return Optional.of(addNode(node));
        }
        var event = ClusterEvent.updated(Node.class, info.node(), node);
        info.setNode(node);
        if (!event.changes(ClusterCache::schedulingProperties)) {
            return Optional.empty();
        }
        if (event.changes(ClusterCache::zone)) {
            ordered = null;
        }
        touch(info);
        objectChanged(event);
        return Optional.of(event);
    }

    private static List<?> schedulingProperties(Node node) {
        NodeStatus status = requireNonNullElse(node.getStatus(), new NodeStatus());
        return Arrays.asList(
                node.getSpec(),
                node.getMetadata().getLabels(),
                node.getMetadata().getAnnotations(),
                status.getAllocatable(),
                status.getImages(),
                status.getDeclaredFeatures());
    }

    private ClusterEvent<Node> addNode(Node node) {
        var info = new NodeInfo(node);
        nodesByName.put(info.name(), info);
        ordered = null;
        var event = ClusterEvent.added(Node.class, node);
        objectChanged(event);
        Map<ObjectKey, PodInfo> waiting = orphans.remove(info.name());
        if (waiting != null) {
            waiting.values().forEach(pod -> attach(pod, info));
        }
        return event;
    }

    Optional<ClusterEvent<Node>> removeNode(String name) {
        NodeInfo info = nodesByName.get(name);
        if (info == null) {
            return Optional.empty();
        }
        for (PodInfo pod : List.copyOf(info.pods())) {
            detach(pod, info);
            add(orphans, name, pod);
        }
        nodesByName.remove(name);
        ordered = null;
        var event = ClusterEvent.deleted(Node.class, info.node());
        objectChanged(event);
        return Optional.of(event);
    }

    void objectChanged(ClusterEvent<?> event) {
        indexes.forEach(index -> index.objectChanged(event));
    }

    /** Puts a pod on its node, and returns the state that it replaces. */
    Optional<PodInfo> putPod(PodInfo pod) {
        Optional<PodInfo> before = removePod(pod.key());
        pods.put(pod.key(), pod);
        PodClaims.of(pod.pod()).forEach(claim -> add(podsByClaim, claim, pod));
        findNode(pod.nodeName())
                .ifPresentOrElse(
                        node -> attach(pod, node), () -> add(orphans, pod.nodeName(), pod));
        return before;
    }

    Optional<PodInfo> removePod(ObjectKey key) {
        PodInfo pod = pods.remove(key);
        if (pod != null) {
            PodClaims.of(pod.pod()).forEach(claim -> remove(podsByClaim, claim, pod));
            findNode(pod.nodeName())
                    .ifPresentOrElse(
                            node -> detach(pod, node), () -> remove(orphans, pod.nodeName(), pod));
        }
        return Optional.ofNullable(pod);
    }

    private void attach(PodInfo pod, NodeInfo node) {
        node.addPod(pod);
        touch(node);
        indexes.forEach(index -> index.podAdded(pod, node));
    }

    private void detach(PodInfo pod, NodeInfo node) {
        node.removePod(pod);
        touch(node);
        indexes.forEach(index -> index.podRemoved(pod, node));
    }

    private static <K> void add(Map<K, Map<ObjectKey, PodInfo>> groups, K key, PodInfo pod) {
        groups.computeIfAbsent(key, _ -> new LinkedHashMap<>()).put(pod.key(), pod);
    }

    private static <K> void remove(Map<K, Map<ObjectKey, PodInfo>> groups, K key, PodInfo pod) {
        groups.computeIfPresent(
                key,
                (_, group) -> {
                    group.remove(pod.key());
                    return group.isEmpty() ? null : group;
                });
    }
}
