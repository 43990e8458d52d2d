package io.trireme.deploy;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.machine.cluster.ClusterProcesses;
import io.trireme.machine.cluster.LocalCluster;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.nio.file.Path;
import java.time.Duration;

/** One server in this process, and the command that shows its verdict. */
final class StatusVerdictIT {
    private static final Duration LIMIT = Duration.ofMinutes(2);

    @TempDir private Path directory;

    @Test
    void exitCodeAndHealthyFollowTheServersFirstLine() throws Exception {
        var cluster = LocalCluster.forThisProcess(directory, 1);
        cluster.processes().register(ClusterProcesses.BALANCER, ProcessHandle.current());
        try (var server = ArchiveIT.Running.start(cluster)) {
            await().atMost(LIMIT)
                    .untilAsserted(() -> {
                        JsonNode status = assertShows(server, "Healthy", 0);
                        assertTrue(
                                status.path("nextLevelNeeds")
                                        .asString()
                                        .startsWith("Level 1 needs a copy"),
                                status::toString);
                    });

            server.call("POST", "/api/v1/nodes", "{'metadata':{'name':'without-agent'}}");

            await().atMost(LIMIT).untilAsserted(() -> assertShows(server, "Degraded", 1));
        }
    }

    private JsonNode assertShows(ArchiveIT.Running server, String title, int exitCode)
            throws Exception {
        var command = new CommandRun();
        assertEquals(
                exitCode,
                command.run("status", "-o=json", "--dir=" + directory),
                command.out::toString);
        JsonNode status = JsonMapper.shared().readTree(command.out.toString());
        assertEquals(exitCode == 0, status.path("healthy").asBoolean());
        assertTrue(status.path("summary").asString().startsWith(title), status::toString);
        assertEquals(
                server.call("GET", "/trireme/v1/cluster", "").at("/verdict/summary"),
                status.path("summary"));
        return status;
    }
}
