package io.trireme.deploy.embedded;

import com.codahale.metrics.MetricRegistry;

import io.trireme.client.ApiClient;
import io.trireme.node.hollow.HollowNode;
import io.trireme.node.hollow.HollowNodeConfig;

import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

/** The hollow nodes of an embedded control plane. */
final class HollowNodes implements AutoCloseable {
    private final AtomicInteger nextIndex = new AtomicInteger();
    private final Queue<HollowNode> nodes = new ConcurrentLinkedQueue<>();

    /** Starts nodes and returns their names. */
    List<String> add(int count, ApiClient client) throws InterruptedException {
        var names = new ArrayList<String>();
        for (int i = 0; i < count; i++) {
            int index = nextIndex.getAndIncrement();
            var config = HollowNodeConfig.of("node-" + (index + 1), index);
            nodes.add(
                    HollowNode.open(
                            config,
                            client,
                            InstantSource.system(),
                            new SecureRandom(),
                            new MetricRegistry()));
            names.add(config.name());
        }
        return names;
    }

    @Override
    public void close() {
        for (var node = nodes.poll(); node != null; node = nodes.poll()) {
            node.close();
        }
    }
}
