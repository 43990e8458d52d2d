package io.trireme.operations.status;

import static io.trireme.operations.status.TestDocument.fields;
import static io.trireme.operations.status.TestDocument.rows;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.codec.Json;
import io.trireme.config.report.Problem;
import io.trireme.operations.status.ServerView.Contact;

import org.junit.jupiter.api.Test;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

final class ClusterDocumentsTest {
    private final TestView cluster = new TestView();
    private final TestDocument served = new TestDocument(cluster);

    @Test
    void withoutQuorumEveryDocumentSaysHowOldItIs() {
        served.loseQuorum(Duration.ofSeconds(95));

        assertEquals("false 95.0 1 0", served.quorum());
        assertEquals(
                "false 2026-12-01T09:58:55Z 95.0",
                fields(
                        LeadershipDocuments.leaders(cluster.view()),
                        "quorum",
                        "asOf",
                        "ageSeconds"));
        var expected =
                List.of(
                        "candidate true 0.0 1000",
                        "unknown false 95.0 1000",
                        "unknown false 95.0 1000");
        assertEquals(expected, served.servers("role", "reachable", "ageSeconds", "index"));
        assertEquals(
                expected,
                rows(
                        LeadershipDocuments.members(cluster.view()).path("members"),
                        "role",
                        "reachable",
                        "ageSeconds",
                        "index"));
        assertEquals(List.of("false", "false", "false"), served.servers("safeToStop"));
    }

    @Test
    void serverThatNeverHadAQuorumKnowsNoAge() {
        served.loseQuorum(Duration.ZERO);
        cluster.contactAge = Optional.empty();
        cluster.server("s2").reported = false;

        assertEquals(
                "false null null",
                fields(
                        LeadershipDocuments.members(cluster.view()),
                        "quorum",
                        "asOf",
                        "ageSeconds"));
        assertEquals(
                "null null null https://guessed-s2",
                served.servers("ageSeconds", "index", "version", "apiUrl").get(1));
    }

    @Test
    void shortElectionIsNoLossOfQuorum() {
        cluster.leader = Optional.empty();
        cluster.server("s2").contact = Contact.SILENT;
        cluster.contactAge = Optional.of(Duration.ofSeconds(2));
        assertEquals("true 2.0 2 0", served.quorum());

        cluster.contactAge = Optional.of(Duration.ofSeconds(6));
        assertEquals("false 6.0 2 0", served.quorum());
    }

    @Test
    void followerReportsTheLagOfAllFromTheLeadersRecord() {
        cluster.server("s2").index = 5_000;
        cluster.server("s2").matches = Map.of("s1", 4_990L, "s3", 4_000L);

        assertEquals(
                List.of("follower 1000 10", "leader 5000 0", "follower 1000 1000"),
                rows(
                        LeadershipDocuments.members(cluster.view()).path("members"),
                        "role",
                        "index",
                        "lag"));
        assertEquals("true 0.08 2 0", served.quorum());
    }

    @Test
    void newLeaderIsShownBeforeItsReportAndTheOldOneIsNot() {
        cluster.term = 8;
        cluster.leader = Optional.of("s3");
        cluster.server("s1").term = 8;

        assertEquals(
                List.of("follower 8", "unknown 7", "leader 8"), served.servers("role", "term"));
    }

    @Test
    void unreachableLearnerStaysALearnerForReleasedCommands() {
        cluster.server("s4").learner = true;
        cluster.server("s4").contact = Contact.SILENT;

        assertEquals(
                "learner false",
                fields(
                        LeadershipDocuments.members(cluster.view()).at("/members/3"),
                        "role",
                        "reachable"));
        assertEquals("unknown false", served.servers("role", "voter").get(3));
        assertEquals("true 0.08 3 1", served.quorum());
    }

    @Test
    void stopAdviceNamesWhatWouldMove() {
        cluster.leaseRole = "controller-manager";
        cluster.lease("s2", -30);

        assertEquals(
                List.of(
                        "true It leads nothing, and the others form a quorum.",
                        "true Leadership of the store and the controller manager would move to another server."),
                served.servers("safeToStop", "stopReason").subList(0, 2));
    }

    @Test
    void onlyTheUnhealthyServerMayStopWhenNoFailureIsTolerated() {
        cluster.server("s3").notReady = "shutdown: the server is stopping";

        assertEquals(List.of("false", "false", "true"), served.servers("safeToStop"));
        assertEquals(
                "Without it, 1 of 3 voting members are healthy, and a quorum is 2.",
                served.servers("stopReason").getFirst());
    }

    @Test
    void unhealthyServerIsNamedAndLowersToleranceAndLevel() {
        cluster.server("s1").backups = TestView.backups(true, false, Optional.of(TestView.START));
        finds("s2", Map.of("s3", "its disk is slow"));

        assertEquals(
                List.of("null false", "null false", "its disk is slow true"),
                served.servers("unhealthy", "safeToStop"));
        assertTrue(served.servers("stopReason").getFirst().endsWith("is 2. s3: its disk is slow."));
        assertEquals("true 0.08 2 0", served.quorum());
        assertEquals(1, served.json().at("/level/reached").asInt());
    }

    @Test
    void unhealthyServerIsBelievedOnlyAboutItself() {
        finds("s1", Map.of("s3", "it lags"));
        finds("s3", Map.of("s2", "no response", "s3", "it is cut off"));

        assertEquals(List.of("null", "null", "it is cut off"), served.servers("unhealthy"));
    }

    @Test
    void lastFindingsOfAnUnreachableServerAreIgnored() {
        finds("s3", Map.of("s2", "no response"));
        cluster.server("s3").contact = Contact.SILENT;

        assertEquals("null", served.servers("unhealthy").get(1));
    }

    private void finds(String server, Map<String, String> unhealthy) {
        cluster.server(server).health = new HealthFindings(unhealthy, false, Map.of());
    }

    @Test
    void noOtherServerMayStopWhileInformersLoad() {
        cluster.server("s3").health = new HealthFindings(Map.of(), true, Map.of());

        assertEquals(List.of("false", "false", "true"), served.servers("safeToStop"));
        assertEquals(
                "Wait: the informers of s3 are still loading.",
                served.servers("stopReason").getFirst());
    }

    @Test
    void noServerMayStopDuringAMembershipChange() {
        cluster.server("s2").activities = List.of("membership-change");

        assertEquals(
                "false Wait: a membership change is in progress.",
                served.servers("safeToStop", "stopReason").getFirst());
    }

    @Test
    void writesOfReachableServersAreAdded() {
        assertEquals(
                "0.0 null null",
                fields(served.json().path("writes"), "perSecond", "p50Millis", "p99Millis"));
        cluster.server("s1").writes =
                WriteRates.between(
                        new long[] {5, 0, 0},
                        new long[] {185, 0, 4},
                        new double[] {0.002, 0.050},
                        2);
        cluster.server("s2").writes = new WriteRates(new TreeMap<>(Map.of(4_000L, 8.0)));
        cluster.server("s3").writes = cluster.server("s1").writes;
        cluster.server("s3").contact = Contact.SILENT;

        assertEquals(
                "100.0 2.0 50.0",
                fields(served.json().path("writes"), "perSecond", "p50Millis", "p99Millis"));
    }

    @Test
    void nodesAreCountedByReadinessAndKind() {
        var nodes =
                Json.parse(
                        """
                        [{"metadata":{"labels":{"trireme.io/hollow":"true"}},
                          "status":{"conditions":[{"type":"Ready","status":"True"}]}},
                         {"status":{"conditions":[{"type":"Ready","status":"True"}]}},
                         {"status":{"conditions":[{"type":"Ready","status":"Unknown"},
                                                  {"type":"DiskPressure","status":"True"}]}}, {}]
                        """
                                .getBytes(UTF_8));

        var counts = NodeCounts.of(nodes.valueStream());
        assertEquals(new NodeCounts(4, 2, 3, 1, counts.problems()), counts);
        assertEquals(
                List.of("node-not-ready", "node-not-ready"),
                counts.problems().stream().map(Problem::id).toList());
    }

    /** What a reader of the OpenAPI document expects is there, and nothing else. */
    @Test
    void documentsAreAsDescribed() throws IOException {
        cluster.lease("s2", -30);
        cluster.server("s3").starting = true;
        cluster.server("s4").contact = Contact.NOT_POLLED;
        cluster.server("s4").reported = false;
        served.usedBytes = 85;
        var events = JsonNodeFactory.instance.objectNode().put("server", "s1");
        events.putArray("events").add(EventLogTest.event(0, true).toJson(1));
        try (var in =
                getClass().getResourceAsStream("/io/trireme/operations/trireme-openapi.json")) {
            var schemas = Json.parse(in.readAllBytes()).at("/components/schemas");
            assertDescribed(
                    schemas.path("io.trireme.v1.Leaders"),
                    LeadershipDocuments.leaders(cluster.view()));
            assertDescribed(
                    schemas.path("io.trireme.v1.Members"),
                    LeadershipDocuments.members(cluster.view()));
            assertDescribed(schemas.path("io.trireme.v1.Cluster"), served.json());
            assertDescribed(schemas.path("io.trireme.v1.Events"), events);
        }
    }

    private static void assertDescribed(JsonNode schema, JsonNode value) {
        if (value.isObject()) {
            assertEquals(
                    new TreeSet<>(schema.path("properties").propertyNames()),
                    new TreeSet<>(value.propertyNames()));
            value.forEachEntry(
                    (name, field) -> assertDescribed(schema.path("properties").path(name), field));
        } else if (value.isArray()) {
            value.forEach(item -> assertDescribed(schema.path("items"), item));
        } else if (value.isNull()) {
            assertTrue(schema.path("nullable").asBoolean(false), schema::toString);
        }
    }
}
