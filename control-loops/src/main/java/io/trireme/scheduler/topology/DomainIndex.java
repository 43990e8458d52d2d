package io.trireme.scheduler.topology;

import io.fabric8.kubernetes.api.model.Node;
import io.trireme.api.cache.LruMaps;
import io.trireme.api.pod.Tolerations;
import io.trireme.scheduler.framework.ClusterEvent;
import io.trireme.scheduler.framework.Fields;
import io.trireme.scheduler.framework.NodeInfo;
import io.trireme.scheduler.framework.PodInfo;
import io.trireme.scheduler.framework.Snapshot;

import java.util.Collection;
import java.util.Map;
import java.util.function.Supplier;

/**
 * The most recently used counts. They are dropped when nodes come, go, or change their labels or
 * taints, and rebuilt on demand.
 */
public final class DomainIndex {
    /** Every pod that is added or removed is matched against each count that is kept. */
    private static final int COUNTS_MAX = 128;

    private record Query(PodMatcher pods, Partition partition) {}

    private final Snapshot snapshot;
    private final Map<Partition, Domains> partitions = LruMaps.atMost(COUNTS_MAX);
    private final Map<Query, DomainCounts> counts = LruMaps.atMost(COUNTS_MAX);

    public DomainIndex(Snapshot snapshot) {
        this.snapshot = snapshot;
    }

    /**
     * The counts, valid for the present scheduling cycle.
     *
     * @param candidates at least the matching pods; asked only when the counts are not kept
     */
    public DomainCounts counts(
            PodMatcher pods, Partition partition, Supplier<Collection<PodInfo>> candidates) {
        var query = new Query(pods, partition);
        DomainCounts found = counts.get(query);
        if (found == null) {
            found =
                    new DomainCounts(
                            partitions.computeIfAbsent(
                                    partition, _ -> new Domains(partition, snapshot.nodes())));
            for (PodInfo pod : candidates.get()) {
                update(
                        found,
                        pods.occurrences(pod),
                        snapshot.findNode(pod.nodeName()).orElseThrow());
            }
            counts.put(query, found);
        }
        return found;
    }

    public void podAdded(PodInfo pod, NodeInfo node) {
        counts.forEach((query, one) -> update(one, query.pods.occurrences(pod), node));
    }

    public void podRemoved(PodInfo pod, NodeInfo node) {
        counts.forEach((query, one) -> update(one, -query.pods.occurrences(pod), node));
    }

    private static void update(DomainCounts counts, int delta, NodeInfo node) {
        if (delta != 0) {
            counts.add(node, delta);
        }
    }

    public void objectChanged(ClusterEvent<?> event) {
        if (event.kind() == Node.class
                && (event.changes(Fields::labels)
                        || event.changes(node -> Tolerations.taints((Node) node)))) {
            counts.clear();
            partitions.clear();
        }
    }
}
