package io.trireme.chaostests;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.chaostests.cluster.ClusterState;
import io.trireme.chaostests.cluster.RunningCluster;
import io.trireme.chaostests.cluster.RunningCommand;
import io.trireme.chaostests.cluster.SharedCluster;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

@ExtendWith(SharedCluster.class)
final class StatusIT {
    /** By a configuration all servers are looked for at one port, which here is the first's. */
    @Test
    @Tag("chaos")
    void oneServersAnswerIsNotTakenForAnothers(RunningCluster cluster) throws Exception {
        cluster.awaitStatus(ClusterState::whole, Duration.ofSeconds(60));
        Path config = cluster.data("server-1").resolveSibling("server.yaml");

        String said = cluster.trireme("status", "--config=" + config).out();

        assertEquals(
                List.of(
                        "server-2: API address unknown: server-1 responds at that address",
                        "server-3: API address unknown: server-1 responds at that address"),
                said.lines().filter(line -> line.contains("responds at")).toList(),
                said);
    }

    @Test
    @Tag("chaos")
    void aCommandThatGetsLittleCpuStillFindsTheServersReady(RunningCluster cluster)
            throws Exception {
        cluster.awaitStatus(ClusterState::whole, Duration.ofSeconds(60));
        String throttle = "while kill -STOP $0; do sleep 0.5; kill -CONT $0; sleep 0.02; done";

        try (var status = cluster.start("status");
                var _ =
                        RunningCommand.start(
                                List.of("sh", "-c", throttle, Long.toString(status.pid())),
                                Map.of(),
                                "")) {
            String table = status.await(Duration.ofMinutes(6)).out();

            assertEquals(
                    3,
                    table.lines().filter(line -> line.matches("server-. .* yes .*")).count(),
                    table);
        }
    }
}
