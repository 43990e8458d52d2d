package io.trireme.benchmarks.overload;

import io.trireme.chaostests.cluster.ClusterState;
import io.trireme.chaostests.overload.Inputs;

import java.time.Duration;
import java.util.List;

/** Three servers take objects of 1 KiB until their memory limit, and stay ready there. */
final class FullHeap {
    private static final int WRITERS = 128;
    private static final Duration HOLD = Duration.ofSeconds(5);

    private FullHeap() {}

    static List<Figure> measure(int max) throws Exception {
        try (var servers = Servers.up(3);
                var admin = servers.admin()) {
            String maps = Inputs.core("default", "configmaps");
            var fill = Fill.run(admin, maps, Inputs.smallConfigMap(), WRITERS, max);
            Thread.sleep(HOLD);
            long ready =
                    servers.cluster().status().servers().stream()
                            .filter(ClusterState.Server::ready)
                            .count();
            return List.of(
                    new Figure(
                            "three servers take ConfigMaps of 1 KiB",
                            "507, and all stay ready",
                            fill + "; " + ready + " ready",
                            fill.full() && ready == 3));
        }
    }
}
