package io.trireme.scheduler.framework;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Taint;
import io.trireme.api.pod.Amounts;
import io.trireme.api.pod.Tolerations;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/**
 * A node, its bound and assumed pods, and their sums. Plugins change only a {@link #copy}; the
 * snapshot's own instances belong to the scheduler's cache.
 */
public final class NodeInfo {
    private final List<PodInfo> pods = new ArrayList<>();
    private final List<HostPort> usedPorts = new ArrayList<>();
    private Node node;
    private String name;
    private Resources allocatable;
    private long allowedPods;
    private Resources requested = Resources.NONE;
    private Resources nonZeroRequested = Resources.NONE;
    private int index;

    public NodeInfo(Node node) {
        setNode(node);
    }

    private NodeInfo(NodeInfo original) {
        pods.addAll(original.pods);
        usedPorts.addAll(original.usedPorts);
        node = original.node;
        name = original.name;
        allocatable = original.allocatable;
        allowedPods = original.allowedPods;
        requested = original.requested;
        nonZeroRequested = original.nonZeroRequested;
        index = original.index;
    }

    public NodeInfo copy() {
        return new NodeInfo(this);
    }

    public void setNode(Node newer) {
        Amounts amounts =
                newer.getStatus() == null
                        ? Amounts.NONE
                        : Amounts.of(newer.getStatus().getAllocatable());
        node = newer;
        name = newer.getMetadata().getName();
        allocatable = Resources.of(amounts);
        allowedPods = amounts.amount(Amounts.PODS);
    }

    public void setIndex(int index) {
        this.index = index;
    }

    public void addPod(PodInfo pod) {
        pods.add(pod);
        usedPorts.addAll(pod.hostPorts());
        count(pod);
    }

    /** Removes the pod with this one's key, and returns whether it was there. */
    public boolean removePod(PodInfo pod) {
        for (int i = pods.size() - 1; i >= 0; i--) {
            if (pods.get(i).key().equals(pod.key())) {
                discount(pods.remove(i));
                return true;
            }
        }
        return false;
    }

    private void count(PodInfo pod) {
        requested = requested.plus(pod.requests());
        nonZeroRequested = nonZeroRequested.plus(pod.nonZeroRequests());
    }

    private void discount(PodInfo pod) {
        pod.hostPorts().forEach(usedPorts::remove);
        if (requested.saturated() || nonZeroRequested.saturated()) {
            requested = Resources.NONE;
            nonZeroRequested = Resources.NONE;
            pods.forEach(this::count);
        } else {
            requested = requested.minus(pod.requests());
            nonZeroRequested = nonZeroRequested.minus(pod.nonZeroRequests());
        }
    }

    public Node node() {
        return node;
    }

    public String name() {
        return name;
    }

    /** The position in {@link Snapshot#nodes}, which a copy shares with its original. */
    public int index() {
        return index;
    }

    public Map<String, String> labels() {
        return Fields.labels(node);
    }

    public List<Taint> taints() {
        return Tolerations.taints(node);
    }

    /** A read-only view: copy it before removing pods in a loop. */
    public List<PodInfo> pods() {
        return Collections.unmodifiableList(pods);
    }

    public int podCount() {
        return pods.size();
    }

    public List<HostPort> usedPorts() {
        return Collections.unmodifiableList(usedPorts);
    }

    public Resources allocatable() {
        return allocatable;
    }

    public long allowedPods() {
        return allowedPods;
    }

    public Resources requested() {
        return requested;
    }

    public Resources nonZeroRequested() {
        return nonZeroRequested;
    }
}
