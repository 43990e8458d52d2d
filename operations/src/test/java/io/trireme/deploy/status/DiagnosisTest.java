package io.trireme.deploy.status;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.deploy.backup.ScheduledBackups;
import io.trireme.deploy.report.Problem;
import io.trireme.deploy.report.StatusSource;
import io.trireme.deploy.status.ServerReport.Backups;
import io.trireme.deploy.status.ServerView.Contact;
import io.trireme.store.ClusterVersion;
import io.trireme.store.StoreException;
import io.trireme.store.StoreSpace;

import org.junit.jupiter.api.Test;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

final class DiagnosisTest {
    private final TestView cluster = new TestView();
    private NodeCounts nodes = new NodeCounts(0, 0, 0, 0);
    private StatusSource feature = ScheduledBackups::problemsOf;

    DiagnosisTest() {
        cluster.server("s1").backups = new Backups(true, false, Optional.of(TestView.START));
    }

    private ObjectNode document() {
        return new ClusterDocument(
                        cluster.view(),
                        new ClusterVersion(3),
                        new StoreSpace(1, 100, List.of()),
                        nodes,
                        Optional.empty(),
                        Optional.empty(),
                        _ -> Optional.empty())
                .toJson(List.of(feature));
    }

    private ServerStatus server(String name) {
        TestView.Server server = cluster.server(name);
        boolean up = server.contact == Contact.REACHABLE;
        var raft = new ServerStatus.Raft(server.role, 7, "s2", Duration.ZERO, 1, 0, 1, false);
        var leases =
                Map.of("controller-manager", new ServerStatus.LeaseStatus("s1", false, "", "", 0));
        return new ServerStatus(
                name,
                Optional.empty(),
                name + ":6443",
                up,
                up ? "" : "connection refused",
                Optional.of(raft).filter(_ -> up),
                new TreeMap<>(leases));
    }

    private Diagnosis diagnose(Availability availability) {
        var status = ClusterStatus.of(cluster.servers.keySet().stream().map(this::server).toList());
        return Diagnosis.of(
                new ClusterStatus(status.servers(), status.leaders(), availability),
                TestView.START);
    }

    private Diagnosis diagnose() {
        return diagnose(Availability.of(document()));
    }

    private static void assertFinds(Diagnosis diagnosis, String health, String... ids) {
        JsonNode json = diagnosis.toJson(TestView.START, List.of());
        assertEquals(health, json.path("health").asString());
        assertEquals(List.of(ids), json.path("problems").findValuesAsString("id"));
    }

    @Test
    void healthyClusterSaysWhatItSurvives() {
        assertEquals(
                "Healthy: the cluster survives 1 server failure. HA level 4 of 6.",
                diagnose().summary());
    }

    @Test
    void lostServerLowersToleranceAndLevel() {
        cluster.server("s3").contact = Contact.REFUSED;

        assertEquals(
                "Degraded: the cluster survives no further server failure. HA level 1 of 6.",
                diagnose().summary());
    }

    @Test
    void lostQuorumIsUnavailable() {
        cluster.server("s2").contact = Contact.REFUSED;
        cluster.server("s3").contact = Contact.REFUSED;

        assertFinds(diagnose(), "unavailable", "no-quorum", "server-down", "server-down");
    }

    @Test
    void readyServerThatLagsIsNotHealthy() {
        cluster.server("s3").index = 10;

        assertFinds(diagnose(), "degraded", "server-behind");
    }

    @Test
    void twoServersAreAdvisedToAddAThirdToTheSameCluster() {
        cluster.servers.remove("s3");

        var diagnosis =
                diagnose()
                        .map(
                                one ->
                                        one.withHint(
                                                arguments ->
                                                        "trireme " + arguments + " --context a"));

        assertEquals(
                "Healthy, with 1 warning: the cluster survives no server failure. HA level 1 of 6.",
                diagnosis.summary());
        assertTrue(
                diagnosis
                        .problemText()
                        .endsWith("join a third\n    trireme token create --server --context a\n"));
    }

    @Test
    void nodeThatIsNotReadyDegradesTheClusterButKeepsTheExitCode() {
        nodes =
                NodeCounts.of(
                        List.of(JsonMapper.shared().readTree("{\"metadata\":{\"name\":\"n\"}}")));

        assertFinds(diagnose(), "degraded", "node-not-ready");
        assertTrue(diagnose().problemText().endsWith("restart trireme-agent    # on n\n"));
        assertTrue(diagnose().status().isHealthy());
    }

    @Test
    void installationEndsWithTheNextLevelAndNoAdviceToRestartOtherAgents() {
        nodes =
                NodeCounts.of(
                        List.of(JsonMapper.shared().readTree("{\"metadata\":{\"name\":\"n\"}}")));

        assertEquals(
                """
                node n is not Ready: its agent does not report; check that its machine is on and connected
                Degraded: the cluster survives 1 server failure. HA level 4 of 6.
                Level 5 needs two ready nodes that run containers, and has 0.""",
                diagnose().textAfterInstall());
    }

    @Test
    void serverOfRelease030YieldsTheSameAnswer() {
        nodes = new NodeCounts(3, 2, 0, 0);
        feature = _ -> List.of(Problem.warning("any", "a text", ""));
        ObjectNode old = document().without("problems");
        old.withObject("/servers/0").put("release", "0.3.0");

        assertFinds(
                diagnose(Availability.of(old)),
                "degraded",
                "node-not-ready",
                "mixed-builds",
                "unclassified");
    }

    @Test
    void highestLevelNamesWhatItCannotCheck() {
        cluster.servers.values().forEach(server -> server.fastFailover = true);
        nodes = new NodeCounts(3, 3, 3, 3);

        Availability availability = Availability.of(document());

        assertEquals(Optional.of(HaLevels.HIGHEST), availability.level());
        assertTrue(availability.notes().getLast().contains("a virtual IP or a load balancer"));
    }

    @Test
    void missingFactsAreNeverHealthy() {
        feature =
                _ -> {
                    throw new StoreException.Overloaded("busy");
                };

        assertFinds(diagnose(), "degraded", "status-incomplete");
        assertFinds(
                diagnose(Availability.unknown(List.of("timeout"))),
                "unknown",
                "status-unavailable");
    }

    @Test
    void firstBackupIsAwaitedOnlyIfItCanCome() {
        assertFalse(Availability.of(document()).isFirstBackupPending());
        cluster.server("s1").backups = new Backups(true, false, Optional.empty());
        assertTrue(Availability.of(document()).isFirstBackupPending());
        assertFalse(Availability.of(document().without("problems")).isFirstBackupPending());
        cluster.server("s1").backups = new Backups(true, true, Optional.empty());
        assertFalse(Availability.of(document()).isFirstBackupPending());
    }

    @Test
    void serverThatOnlyTheCommandCannotReachIsNoConfirmedLoss() {
        var reachesAll = Availability.of(document());
        cluster.server("s3").contact = Contact.SILENT;
        var servers = diagnose().status().servers();

        assertFalse(reachesAll.confirmsLosses(servers));
        assertTrue(Availability.of(document()).confirmsLosses(servers));
    }
}
