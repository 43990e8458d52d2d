package io.trireme.operations.status;

import io.trireme.api.GroupResource;
import io.trireme.apiserver.ObjectReader;

import java.time.Duration;

/** Counts the Nodes on demand. That parses them all, so large clusters are counted less often. */
final class NodeCounter implements AutoCloseable {
    private static final GroupResource NODES = new GroupResource("", "nodes");
    private static final Duration PAUSE_PER_NODE = Duration.ofMillis(10);

    private final ObjectReader objects;
    private final AutoCloseable subscription;
    private volatile boolean changed = true;

    // Guarded by this.
    private NodeCounts counts = new NodeCounts(0, 0, 0, 0);
    private long countedNanos = System.nanoTime();

    NodeCounter(ObjectReader objects) {
        this.objects = objects;
        this.subscription = objects.onChange(NODES, () -> changed = true);
    }

    synchronized NodeCounts counts() {
        long now = System.nanoTime();
        if (changed && now - countedNanos >= PAUSE_PER_NODE.toNanos() * counts.total()) {
            changed = false;
            counts = NodeCounts.of(objects.stream(NODES, ""));
            countedNanos = now;
        }
        return counts;
    }

    @Override
    public void close() {
        ClusterMonitor.unsubscribe(subscription);
    }
}
