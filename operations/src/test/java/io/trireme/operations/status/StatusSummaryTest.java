package io.trireme.operations.status;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.config.report.Problem;
import io.trireme.operations.status.ServerView.Contact;

import org.junit.jupiter.api.Test;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** What the command adds to a server's verdict. */
final class StatusSummaryTest {
    private final TestView cluster = TestView.healthy();
    private final TestDocument served = new TestDocument(cluster);

    private static void assertFinds(StatusSummary diagnosis, String health, String... ids) {
        JsonNode json = diagnosis.toJson(TestView.START, List.of());
        assertEquals(health, json.path("health").asString());
        assertEquals(health.equals("healthy"), json.path("healthy").asBoolean());
        assertEquals(List.of(ids), json.path("problems").findValuesAsString("id"));
    }

    @Test
    void verdictIsTheServersEvenIfTheFactsSuggestAnother() {
        ObjectNode document = served.json();
        document.withObject("/verdict").put("health", "degraded").put("detail", "a new rule");

        assertEquals(
                "Degraded: a new rule. HA level 4 of 6.",
                StatusSummary.of(served.status(document)).summary());
    }

    @Test
    void serverOfThePreviousReleaseYieldsTheSameAnswer() {
        cluster.server("s3").contact = Contact.REFUSED;
        cluster.server("s2").backups = TestView.backups(true, true, Optional.empty());
        ObjectNode old = served.json().without(List.of("verdict", "stop"));
        old.withArray("/problems").remove(0);

        var diagnosis = StatusSummary.of(served.status(old));

        assertFinds(diagnosis, "degraded", "server-down", "backup-failed");
        assertEquals(served.json().at("/verdict/summary").asString(), diagnosis.summary());
    }

    @Test
    void commandsNameTheSameCluster() {
        cluster.servers.remove("s3");

        var diagnosis =
                StatusSummary.of(served.status())
                        .map(one ->
                                one.withHint(arguments -> "trireme " + arguments + " --context a"));

        assertTrue(
                diagnosis
                        .problemText()
                        .endsWith("join a third\n    trireme token create --server --context a\n"));
    }

    @Test
    void problemCannotControlTheTerminal() {
        var stalled = List.of(Problem.error("leader-stalled", "a webhook said \u009b2J", ""));

        assertEquals(
                "a webhook said ?2J\n",
                StatusSummary.of(served.status()).with(stalled).problemText());
    }

    @Test
    void errorOfThisMachineIsNotHealthy() {
        var local = List.of(Problem.error("process-down", "balancer: no process", "trireme up"));

        assertFinds(StatusSummary.of(served.status()).with(local), "degraded", "process-down");
    }

    @Test
    void installationEndsWithTheNextLevelAndNoAdviceToRestartOtherAgents() {
        served.nodes =
                NodeCounts.of(
                        Stream.of(JsonMapper.shared().readTree("{\"metadata\":{\"name\":\"n\"}}")));
        var diagnosis = StatusSummary.of(served.status());

        assertTrue(diagnosis.problemText().endsWith("restart trireme-agent    # on n\n"));
        assertEquals(
                """
                node n is not Ready: its agent does not report; check that its machine is on and connected
                Degraded: the cluster survives 1 server failure. HA level 4 of 6.
                Level 5 needs two ready nodes that run containers, and has 0.\
                """,
                diagnosis.textAfterInstall());
    }

    @Test
    void missingVerdictIsNeverHealthy() {
        assertFinds(
                StatusSummary.of(served.statusWithoutDocument()), "unknown", "status-unavailable");
    }

    @Test
    void withoutAnyResponseOnlyRefusedConnectionsProveAnOutage() {
        cluster.servers.remove("s3");
        cluster.servers.values().forEach(server -> server.contact = Contact.REFUSED);
        assertFinds(
                StatusSummary.of(served.statusWithoutDocument()),
                "unavailable",
                "no-quorum",
                "server-down",
                "server-down");

        cluster.server("s2").contact = Contact.SILENT;
        assertFinds(
                StatusSummary.of(served.statusWithoutDocument()),
                "unknown",
                "quorum-unknown",
                "server-down",
                "server-unreachable");
    }

    @Test
    void firstBackupIsAwaitedOnlyIfItCanCome() {
        assertFalse(served.status().isStarting());
        cluster.server("s1").backups = TestView.backups(true, false, Optional.empty());
        assertTrue(served.status().isStarting());
        cluster.server("s1").backups = TestView.backups(true, true, Optional.empty());
        assertFalse(served.status().isStarting());
    }

    @Test
    void restartedServerIsAwaitedUntilItRespondsAndTheClusterFindsItHealthy() {
        TestView.Server server = cluster.server("s3");
        var beforeRestart = served.json();
        server.contact = Contact.REFUSED;
        assertEquals(
                Optional.of("it does not respond yet"),
                served.status(beforeRestart).findStartProblem("s3"));

        server.contact = Contact.REACHABLE;
        server.notReady = "etcd: starting";
        assertEquals(Optional.of("etcd: starting"), served.status().findStartProblem("s3"));

        server.notReady = "";
        server.index = 10;
        assertEquals(Optional.of("it is catching up"), served.status().findStartProblem("s3"));

        server.index = 1_000;
        server.health = new HealthFindings(Map.of("s3", "its disk is slow"), true, Map.of());
        assertEquals(Optional.of("its disk is slow"), served.status().findStartProblem("s3"));

        server.health = new HealthFindings(Map.of(), true, Map.of());
        assertEquals(
                Optional.of("its informers are loading"), served.status().findStartProblem("s3"));

        server.health = HealthFindings.NONE;
        assertEquals(Optional.empty(), served.status().findStartProblem("s3"));
        assertTrue(served.statusWithoutDocument().findStartProblem("s3").isPresent());
    }

    @Test
    void serverIsAwaitedOnlyWhileItRuns() {
        cluster.server("s3").notReady = "informer-sync: loading";
        assertTrue(served.status().isStarting());

        cluster.server("s3").contact = Contact.REFUSED;
        assertFalse(served.status().isStarting());
    }

    @Test
    void serverThatOnlyTheCommandCannotReachIsNamedButNoConfirmedLoss() {
        var reachesAll = served.json();
        cluster.server("s3").contact = Contact.SILENT;
        ClusterStatus status = served.status(reachesAll);

        assertFinds(StatusSummary.of(status), "degraded", "server-unreachable");
        assertFalse(status.confirmsLosses());
        assertTrue(served.status().confirmsLosses());
    }
}
