package io.trireme.deploy;

import static io.trireme.deploy.TestCluster.patiently;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.machine.cluster.ClusterProcesses;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.nio.file.Path;

/** One server in this process, and the command that shows its verdict. */
final class StatusVerdictIT {

    @TempDir private Path directory;

    @Test
    void exitCodeAndHealthyFollowTheServersFirstLine() throws Exception {
        var cluster = TestCluster.of(directory, 1);
        cluster.files().processes().register(ClusterProcesses.BALANCER, ProcessHandle.current());
        try (var server = cluster.withProcessFiles().start()) {
            patiently()
                    .untilAsserted(() -> {
                        JsonNode status = assertShows(server, "Healthy", 0);
                        assertTrue(
                                status.path("nextLevelNeeds")
                                        .asString()
                                        .startsWith("Level 1 needs a copy"),
                                status::toString);
                    });

            server.require("POST", "/api/v1/nodes", "{'metadata':{'name':'without-agent'}}");

            patiently().untilAsserted(() -> assertShows(server, "Degraded", 1));
        }
    }

    private JsonNode assertShows(TestCluster server, String title, int exitCode) throws Exception {
        var command = new CommandRun();
        assertEquals(
                exitCode,
                command.run("status", "-o=json", "--dir=" + directory),
                command.out::toString);
        JsonNode status = JsonMapper.shared().readTree(command.out.toString());
        assertEquals(exitCode == 0, status.path("healthy").asBoolean());
        assertTrue(status.path("summary").asString().startsWith(title), status::toString);
        assertEquals(
                server.get("/trireme/v1/cluster").at("/verdict/summary"), status.path("summary"));
        return status;
    }
}
