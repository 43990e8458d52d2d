package io.trireme.deploy;

import static io.trireme.deploy.TestCluster.eventually;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.client.ApiCall;
import io.trireme.config.admin.AdminClient;
import io.trireme.config.admin.Endpoint;
import io.trireme.protection.history.HistoryClient;
import io.trireme.protection.history.HistoryRoutes;
import io.trireme.protection.history.UndeletePlan;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;

/** An undelete through a server whose archive lacks changes that the others have. */
@Timeout(600)
final class UndeleteAcrossArchivesIT {
    private static final String CONFIG_MAPS = "/api/v1/namespaces/default/configmaps";

    private TestCluster cluster;

    @AfterEach
    void stop() {
        cluster.close();
    }

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        cluster = TestCluster.of(directory, 3);
        for (int server = 1; server <= 3; server++) {
            open(server, "24h");
        }
        for (int server = 1; server <= 3; server++) {
            awaitStatus(server, HistoryRoutes.HISTORY, 200);
        }
    }

    @Test
    void lastDeletionIsFoundBehindAGap() throws IOException, InterruptedException {
        createAndDelete("old");
        awaitStatus(1, HistoryRoutes.HISTORY, 200);
        open(1, "0");
        awaitStatus(1, "/readyz", 200);

        String revision = createAndDelete("new");
        awaitStatus(
                1, CONFIG_MAPS + "?resourceVersionMatch=Exact&resourceVersion=" + revision, 410);
        try (var client = HistoryClient.open(endpoint(1))) {
            String reasons =
                    assertThrows(IOException.class, () -> client.plan("cm", "default", "typo", 0))
                            .getMessage();
            assertTrue(reasons.contains("on server-2, no deletion of"), reasons);
            assertFalse(reasons.contains("server-3"), reasons);
        }
        open(1, "24h");
        awaitStatus(1, HistoryRoutes.HISTORY, 200);

        try (var alone = new HistoryClient(new AdminClient(endpoint(1), AdminClient.TIMEOUT));
                var all = HistoryClient.open(endpoint(1))) {
            UndeletePlan own = alone.plan("cm", "default", "settings", 0);
            UndeletePlan last = all.plan("cm", "default", "settings", 0);
            UndeletePlan earlier = all.plan("cm", "default", "settings", own.revision());

            assertEquals("old", value(own));
            assertTrue(warnsOfGap(own), own.notes()::toString);
            assertEquals("new", value(last));
            assertFalse(warnsOfGap(last), last.notes()::toString);
            assertEquals("old", value(earlier));
            assertFalse(warnsOfGap(earlier), earlier.notes()::toString);
        }
    }

    private static String value(UndeletePlan plan) {
        return plan.steps().getFirst().object().at("/data/value").asString();
    }

    private static boolean warnsOfGap(UndeletePlan plan) {
        return plan.notes().stream().anyMatch(note -> note.contains("may hide a later deletion"));
    }

    /** Returns the revision of the creation. */
    private String createAndDelete(String value) throws IOException, InterruptedException {
        try (var client = new AdminClient(endpoint(2), AdminClient.TIMEOUT)) {
            var object =
                    Map.of("metadata", Map.of("name", "settings"), "data", Map.of("value", value));
            JsonNode created = client.post(CONFIG_MAPS, object, JsonNode.class);
            client.send(
                    new ApiCall("DELETE", CONFIG_MAPS + "/settings", new TreeMap<>(), new byte[0]));
            return created.at("/metadata/resourceVersion").asString();
        }
    }

    /** Starts or restarts a server. */
    private void open(int server, String archiveRetention) throws IOException {
        cluster.open(
                "server-" + server,
                "--archive-retention=" + archiveRetention,
                "--auto-compaction-retention=5s");
    }

    private void awaitStatus(int server, String target, int status) {
        try (var client = new AdminClient(endpoint(server), AdminClient.TIMEOUT)) {
            eventually()
                    .untilAsserted(
                            () -> assertEquals(status, client.call(ApiCall.get(target)).status()));
        }
    }

    private Endpoint endpoint(int server) {
        return Endpoint.asAdmin(
                cluster.files().layout().servers().get(server - 1).api(),
                cluster.files().pkiFolder());
    }
}
