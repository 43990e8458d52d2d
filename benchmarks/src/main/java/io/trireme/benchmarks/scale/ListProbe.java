package io.trireme.benchmarks.scale;

import io.trireme.benchmarks.api.HttpConnections;
import io.trireme.benchmarks.api.TimedList;
import io.trireme.benchmarks.controlplane.MeasuredControlPlane;

import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** Lists all pods, all nodes and one Deployment's pods in turn, with a pause after each. */
final class ListProbe {
    private static final Duration PAUSE = Duration.ofSeconds(5);

    private ListProbe() {}

    /**
     * Returns the milliseconds of the slowest list, after at least one of each. A failed list
     * throws.
     */
    static double slowest(MeasuredControlPlane controlPlane, Step step, Duration length)
            throws IOException, InterruptedException {
        var paths =
                List.of(
                        "/api/v1/pods",
                        "/api/v1/nodes",
                        "/api/v1/namespaces/%s/pods?labelSelector=app%%3Dapp-0"
                                .formatted(Population.namespace(step)));
        int servers = controlPlane.apiServers().size();
        long end = System.nanoTime() + length.toNanos();
        double slowest = 0;
        try (var connections = HttpConnections.open(controlPlane, servers)) {
            for (int i = 0; i < paths.size() || System.nanoTime() - end < 0; i++) {
                double millis =
                        TimedList.millis(
                                connections,
                                i / paths.size() % servers,
                                paths.get(i % paths.size()));
                slowest = Math.max(slowest, millis);
                Thread.sleep(PAUSE);
            }
        }
        return slowest;
    }
}
