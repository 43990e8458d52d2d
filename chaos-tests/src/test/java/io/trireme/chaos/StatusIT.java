package io.trireme.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.chaos.cluster.ClusterState;
import io.trireme.chaos.cluster.RunningCluster;
import io.trireme.chaos.cluster.SharedCluster;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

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
}
