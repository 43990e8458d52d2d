package io.trireme.operations.status;

import static io.trireme.operations.status.TestDocument.fields;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.operations.status.ServerView.Contact;
import io.trireme.store.StoreException;
import io.trireme.store.health.Symptom;

import org.junit.jupiter.api.Test;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The verdict in a server's document. The command must show the same one, with its exit code. */
final class ClusterVerdictTest {
    private final TestView cluster = TestView.healthy();
    private final TestDocument served = new TestDocument(cluster);

    private void assertVerdict(String health, String... ids) {
        ObjectNode document = served.json();
        assertEquals(health, document.at("/verdict/health").asString());
        assertEquals(List.of(ids), served.ids());

        var diagnosis = StatusSummary.of(served.status());
        JsonNode shown = diagnosis.toJson(TestView.START, List.of());
        assertEquals(summary(), diagnosis.summary());
        assertEquals(document.path("problems"), shown.path("problems"));
        assertEquals(health + " " + health.equals("healthy"), fields(shown, "health", "healthy"));
        assertEquals(health.equals("healthy"), diagnosis.isHealthy());
    }

    private String summary() {
        return served.json().at("/verdict/summary").asString();
    }

    private String firstProblem() {
        return fields(served.json().at("/problems/0"), "message", "command", "machine");
    }

    private void finds(String server, HealthFindings findings) {
        cluster.server(server).health = findings;
    }

    @Test
    void healthyClusterSaysWhatItSurvives() {
        assertVerdict("healthy");
        assertEquals("Healthy: the cluster survives 1 server failure. HA level 4 of 6.", summary());
    }

    @Test
    void warningIsCountedInTheTitle() {
        cluster.servers.remove("s3");

        assertVerdict("healthy", "two-servers");
        assertEquals(
                "Healthy, with 1 warning the cluster survives no server failure",
                fields(served.json().path("verdict"), "title", "detail"));
    }

    @Test
    void lostServerHasARemedyAndARunbook() {
        cluster.server("s3").contact = Contact.REFUSED;

        assertVerdict("degraded", "server-down");
        assertEquals(
                "Degraded: the cluster survives no further server failure. HA level 1 of 6.",
                summary());
        assertEquals(
                "s3: connection refused sudo systemctl start trireme-server s3", firstProblem());
        assertEquals(
                "docs/runbooks/status.md#server-down",
                served.json().at("/problems/0/runbook").asString());
    }

    @Test
    void localClusterGetsItsOwnCommands() {
        served.local = true;
        cluster.server("s3").contact = Contact.REFUSED;
        cluster.server("s4").notReady = "etcd: starting";
        cluster.server("s5").role = "follower";

        assertEquals(
                List.of("trireme up", "trireme logs s4"),
                served.json().path("problems").findValuesAsString("command"));
    }

    @Test
    void lostQuorumIsUnavailable() {
        served.loseQuorum(Duration.ofSeconds(30));

        assertVerdict("unavailable", "no-quorum", "server-down", "server-down");
        assertEquals(
                "no quorum: s1 reaches 1 of 3 voting servers, and a quorum is 2; it has had no Raft leader for 30s",
                served.warnings().getFirst());
    }

    @Test
    void silentServersMayHaveAQuorumOnlyIfTheyAreEnough() {
        served.loseQuorum(Duration.ofSeconds(30));
        cluster.server("s2").contact = Contact.SILENT;
        assertVerdict("unavailable", "no-quorum", "server-unreachable", "server-down");

        cluster.server("s3").contact = Contact.SILENT;
        assertVerdict("unknown", "quorum-unknown", "server-unreachable", "server-unreachable");
    }

    @Test
    void readyServerThatLagsIsNotHealthy() {
        cluster.server("s3").index = 10;

        assertVerdict("degraded", "server-behind");
    }

    @Test
    void fullStoreIsNotHealthy() {
        served.full = true;

        assertVerdict("degraded", "store-full");
    }

    @Test
    void failedBackupIsNotHealthy() {
        cluster.server("s3").backups = TestView.backups(true, true, Optional.empty());

        assertVerdict("degraded", "backup-failed");
    }

    @Test
    void nodeThatIsNotReadyIsNotHealthy() {
        served.nodes =
                NodeCounts.of(
                        Stream.of(JsonMapper.shared().readTree("{\"metadata\":{\"name\":\"n\"}}")));

        assertVerdict("degraded", "node-not-ready");
    }

    @Test
    void unreadablePartIsNotHealthy() {
        served.sources.add(_ -> {
            throw new StoreException.Overloaded("busy");
        });

        assertVerdict("degraded", "status-incomplete");
    }

    @Test
    void lapsedLeaseAndElectionAreMissingLeaders() {
        cluster.pass(9_000);
        cluster.leader = Optional.empty();

        assertVerdict("degraded", "no-leader", "no-leader");
    }

    @Test
    void stalledLeaderIsNamedWithItsCause() {
        finds("s1", new HealthFindings(Map.of(), false, Map.of("controller-manager", "denied")));

        assertVerdict("degraded", "leader-stalled");
        assertTrue(firstProblem().startsWith("controller-manager on s1 is stalled: denied"));
    }

    @Test
    void unhealthyServerIsNamedOnce() {
        finds("s3", new HealthFindings(Map.of("s3", "its disk is slow"), false, Map.of()));
        cluster.server("s3").notReady = "health: its disk is slow";

        assertVerdict("degraded", "server-unhealthy");
    }

    @Test
    void causeOfADownServerIsGivenOnlyIfItExplainsTheExit() {
        cluster.server("s3").contact = Contact.REFUSED;
        finds("s2", new HealthFindings(Map.of("s3", "it has not responded"), false, Map.of()));
        assertVerdict("degraded", "server-down");

        for (Symptom symptom : List.of(Symptom.DAMAGED, Symptom.DIFFERS)) {
            finds("s2", new HealthFindings(Map.of("s3", symptom.cause()), false, Map.of()));
            assertVerdict("degraded", "server-unhealthy", "server-down");
            assertTrue(firstProblem().startsWith("s3: " + symptom.cause()));
        }
    }
}
