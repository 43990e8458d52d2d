package io.trireme.deploy.status;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.codec.Json;
import io.trireme.deploy.archive.ArchiveStatus;
import io.trireme.deploy.archive.ArchiveStatusSource;
import io.trireme.deploy.backup.ScheduledBackups;
import io.trireme.deploy.certificates.CertificateRotation;
import io.trireme.deploy.report.Problem;
import io.trireme.deploy.report.ServerReports;
import io.trireme.deploy.status.ElectedLeases.Elected;
import io.trireme.deploy.status.ServerReport.Backups;
import io.trireme.deploy.status.ServerReport.Certificates;
import io.trireme.deploy.status.ServerView.Contact;
import io.trireme.store.ClusterVersion;
import io.trireme.store.Revision;
import io.trireme.store.StoreSpace;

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
import java.util.stream.Collectors;
import java.util.stream.Stream;

final class ClusterDocumentsTest {
    private final TestView cluster = new TestView();
    private long usedBytes = 10;

    private JsonNode document() {
        return new ClusterDocument(
                        cluster.view(),
                        new ClusterVersion(2),
                        new StoreSpace(usedBytes, 100, List.of()),
                        new NodeCounts(3, 2, 1, 1),
                        Optional.empty(),
                        Optional.empty(),
                        member -> Optional.of("https://guessed-" + member.id()))
                .toJson(
                        List.of(
                                CertificateRotation::problemsOf,
                                ScheduledBackups::problemsOf,
                                new ArchiveStatusSource(() -> fail("only reports are read"))));
    }

    private List<String> warnings() {
        return document().path("warnings").valueStream().map(JsonNode::asString).toList();
    }

    private static String fields(JsonNode object, String... names) {
        return Stream.of(names)
                .map(name -> object.required(name).isNull() ? "null" : object.path(name).asString())
                .collect(Collectors.joining(" "));
    }

    private static List<String> rows(JsonNode array, String... names) {
        return array.valueStream().map(one -> fields(one, names)).toList();
    }

    private List<String> servers(String... names) {
        return rows(document().path("servers"), names);
    }

    private String quorum() {
        return fields(
                document().path("quorum"),
                "available",
                "ageSeconds",
                "healthy",
                "failuresTolerated");
    }

    private void loseQuorum(Duration since) {
        cluster.leader = Optional.empty();
        cluster.contactAge = Optional.of(since);
        cluster.server("s1").role = "candidate";
        for (String name : List.of("s2", "s3")) {
            cluster.server(name).contact = Contact.REFUSED;
            cluster.server(name).age = since;
        }
    }

    @Test
    void leadersHaveTheirTokensAndAges() {
        cluster.lease("s2", -30);
        cluster.pass(1_500);

        assertEquals(
                Json.parse(
                        """
                {"server":"s1","quorum":true,"asOf":"2026-12-01T10:00:31.420Z","ageSeconds":0.08,
                "store":{"term":7,"leader":"s2"},
                "roles":[{"role":"scheduler","lease":"kube-system/kube-scheduler",
                "leader":"s2","lapsed":false,"token":"41","since":"2026-12-01T10:00:00Z",
                "renewed":"2026-12-01T10:00:30Z","ageSeconds":1.5,"transitions":4}]}
                """
                                .getBytes(UTF_8)),
                Json.parse(Json.write(LeadershipDocuments.leaders(cluster.view()))));
    }

    @Test
    void leaseExpiresByTheObserversClockWhateverTheHoldersSays() {
        cluster.lease("s2", -30);
        var skewed =
                new Elected(
                        "kube-scheduler",
                        "s2",
                        "2026-12-01T10:00:00Z",
                        "2020-01-01T00:00:00Z",
                        Duration.ofSeconds(8),
                        4);
        assertFalse(
                cluster.leases.observe("scheduler", skewed, new Revision(50), TestView.START, 0));

        cluster.pass(8_000);
        assertEquals("8.0 false", fields(document().at("/leaders/1"), "ageSeconds", "lapsed"));
        cluster.pass(1);
        assertEquals("8.001 true", fields(document().at("/leaders/1"), "ageSeconds", "lapsed"));
    }

    @Test
    void leaseThatIsOlderThanTheProcessIsNotFresh() {
        var old =
                new Elected(
                        "kube-scheduler",
                        "old",
                        "",
                        "2026-12-01T09:00:30Z",
                        Duration.ofSeconds(8),
                        4);
        assertTrue(cluster.leases.observe("scheduler", old, new Revision(50), TestView.START, 0));

        assertEquals(
                "old null 3600.0 true",
                fields(document().at("/leaders/1"), "leader", "server", "ageSeconds", "lapsed"));
    }

    @Test
    void withoutQuorumEveryDocumentSaysHowOldItIs() {
        loseQuorum(Duration.ofSeconds(95));

        assertEquals("false 95.0 1 0", quorum());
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
        assertEquals(expected, servers("role", "reachable", "ageSeconds", "index"));
        assertEquals(
                expected,
                rows(
                        LeadershipDocuments.members(cluster.view()).path("members"),
                        "role",
                        "reachable",
                        "ageSeconds",
                        "index"));
        assertEquals(List.of("false", "false", "false"), servers("safeToStop"));
    }

    @Test
    void serverThatNeverHadAQuorumKnowsNoAge() {
        loseQuorum(Duration.ZERO);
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
                servers("ageSeconds", "index", "version", "apiUrl").get(1));
    }

    @Test
    void shortElectionIsNoLossOfQuorum() {
        cluster.leader = Optional.empty();
        cluster.server("s2").contact = Contact.SILENT;
        cluster.contactAge = Optional.of(Duration.ofSeconds(2));
        assertEquals("true 2.0 2 0", quorum());

        cluster.contactAge = Optional.of(Duration.ofSeconds(6));
        assertEquals("false 6.0 2 0", quorum());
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
        assertEquals("true 0.08 2 0", quorum());
    }

    @Test
    void newLeaderIsShownBeforeItsReportAndTheOldOneIsNot() {
        cluster.term = 8;
        cluster.leader = Optional.of("s3");
        cluster.server("s1").term = 8;

        assertEquals(List.of("follower 8", "unknown 7", "leader 8"), servers("role", "term"));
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
        assertEquals("unknown false", servers("role", "voter").get(3));
        assertEquals("true 0.08 3 1", quorum());
    }

    @Test
    void firstReleaseShowsWhatIsKnownOfIt() {
        cluster.server("s3").version = 1;

        assertEquals(
                "true follower 1000 1 0.1.0 null null",
                servers(
                                "reachable",
                                "role",
                                "index",
                                "version",
                                "release",
                                "ready",
                                "certificatesExpire")
                        .get(2));
        assertEquals("true 0.08 3 1", quorum());
    }

    @Test
    void stopAdviceNamesWhatWouldMove() {
        cluster.leaseRole = "controller-manager";
        cluster.lease("s2", -30);

        assertEquals(
                List.of(
                        "true It leads nothing, and the others form a quorum.",
                        "true Leadership of the store and the controller manager would move to another server."),
                servers("safeToStop", "stopReason").subList(0, 2));
    }

    @Test
    void onlyTheUnhealthyServerMayStopWhenNoFailureIsTolerated() {
        cluster.server("s3").notReady = "shutdown: the server is stopping";

        assertEquals(List.of("false", "false", "true"), servers("safeToStop"));
        assertEquals(
                "Without it, 1 of 3 voting members are healthy, and a quorum is 2.",
                servers("stopReason").getFirst());
    }

    @Test
    void unhealthyServerIsNamedAndLowersToleranceAndLevel() {
        cluster.server("s1").backups = new Backups(true, false, Optional.of(TestView.START));
        finds("s2", Map.of("s3", "its disk is slow"));

        assertEquals(
                List.of("null false", "null false", "its disk is slow true"),
                servers("unhealthy", "safeToStop"));
        assertTrue(servers("stopReason").getFirst().endsWith("is 2. s3: its disk is slow."));
        assertEquals("true 0.08 2 0", quorum());
        assertEquals(1, document().at("/level/reached").asInt());
    }

    @Test
    void unhealthyServerIsBelievedOnlyAboutItself() {
        finds("s1", Map.of("s3", "it lags"));
        finds("s3", Map.of("s2", "no response", "s3", "it is cut off"));

        assertEquals(List.of("null", "null", "it is cut off"), servers("unhealthy"));
    }

    @Test
    void lastFindingsOfAnUnreachableServerAreIgnored() {
        finds("s3", Map.of("s2", "no response"));
        cluster.server("s3").contact = Contact.SILENT;

        assertEquals("null", servers("unhealthy").get(1));
    }

    private void finds(String server, Map<String, String> unhealthy) {
        cluster.server(server).health = Optional.of(new HealthFindings(unhealthy, false, Map.of()));
    }

    @Test
    void noOtherServerMayStopWhileInformersLoad() {
        cluster.server("s3").health = Optional.of(new HealthFindings(Map.of(), true, Map.of()));

        assertEquals(List.of("false", "false", "true"), servers("safeToStop"));
        assertEquals(
                "Wait: the informers of s3 are still loading.", servers("stopReason").getFirst());
    }

    @Test
    void scheduleWithoutABackupIsLevelZero() {
        assertTrue(document().at("/backup/scheduled").asBoolean());
        assertEquals(0, document().at("/level/reached").asInt());
    }

    @Test
    void noServerMayStopDuringAMembershipChange() {
        cluster.server("s2").activities = List.of("membership-change");

        assertEquals(
                "false Wait: a membership change is in progress.",
                servers("safeToStop", "stopReason").getFirst());
    }

    @Test
    void writesOfReachableServersAreAdded() {
        assertEquals(
                "0.0 null null",
                fields(document().path("writes"), "perSecond", "p50Millis", "p99Millis"));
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
                fields(document().path("writes"), "perSecond", "p50Millis", "p99Millis"));
    }

    @Test
    void newestBackupIsReported() {
        cluster.server("s1").backups =
                new Backups(true, false, Optional.of(TestView.START.minusSeconds(60)));
        cluster.server("s3").backups = new Backups(true, false, Optional.of(TestView.START));

        assertEquals(
                "true 2026-12-01T10:00:30Z s3",
                fields(document().path("backup"), "scheduled", "last", "server"));
        assertEquals(0, document().path("warnings").size());
        assertEquals(
                "4 Level 5 needs two ready nodes that run containers, and has 1.",
                fields(document().path("level"), "reached", "next"));
    }

    @Test
    void warningsNameTheServerAndTheRemedy() {
        cluster.servers
                .values()
                .forEach(server -> server.backups = new Backups(false, false, Optional.empty()));
        cluster.server("s2").certificates =
                new Certificates(Optional.of(TestView.START.plus(Duration.ofDays(12))), false);
        usedBytes = 85;

        assertEquals(
                List.of(
                        "the store uses 85 % of its quota; delete objects, or raise it; run `trireme config set quota-backend-bytes=BYTES`",
                        "a certificate of s2 expires at 2026-12-13T10:00:30Z; run `sudo trireme certificates status` on s2",
                        "no server takes scheduled backups, which need an interval and a writable backup-dir; run `trireme config set backup-interval=6h`"),
                warnings());
    }

    @Test
    void selfRepairIsAWarningForOneDay() {
        cluster.server("s2").lastRepair = Optional.of(TestView.START.minus(Duration.ofHours(23)));
        cluster.server("s3").lastRepair = Optional.of(TestView.START.minus(Duration.ofHours(25)));

        assertEquals(
                List.of(
                        "s2 began a self-repair 23h ago, because its data was damaged or lost; check its log and disk; run `sudo journalctl -u trireme-server` on s2"),
                warnings());
    }

    @Test
    void statusCommandShowsFailuresLevelAndWarnings() {
        cluster.server("s1").backups = new Backups(true, false, Optional.of(TestView.START));
        cluster.server("s3").backups = new Backups(true, true, Optional.empty());
        var status = new ClusterStatus(List.of(), new TreeMap<>(), Availability.of(document()));

        assertEquals(
                List.of("Level 5 needs two ready nodes that run containers, and has 1."),
                status.availability().notes());
        assertEquals(
                List.of(
                        Problem.error(
                                        "backup-failed",
                                        "the last backup of s3 failed",
                                        Problem.SERVER_LOG)
                                .on("s3")),
                status.availability().problems());
        assertEquals(
                "1 4",
                fields(
                        Json.parse(
                                status.toJson(TestView.START, List.of())
                                        .toPrettyString()
                                        .getBytes(UTF_8)),
                        "failuresTolerated",
                        "level"));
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

        var counts = NodeCounts.of(nodes.valueStream().toList());
        assertEquals(new NodeCounts(4, 2, 3, 1, counts.problems()), counts);
        assertEquals(
                List.of("node-not-ready", "node-not-ready"),
                counts.problems().stream().map(Problem::id).toList());
    }

    @Test
    void readyNodeThatCannotStartPodsIsNamedWithItsCauseAndNotCounted() {
        var nodes =
                Json.parse(
                        """
                [{"metadata":{"name":"a"},"status":{"conditions":[{"type":"Ready","status":"True"},
                   {"type":"NetworkUnavailable","status":"False"},
                   {"type":"SandboxUnavailable","status":"True","message":"no\\nbridge plugin"}]}},
                 {"metadata":{"name":"b"},"status":{"conditions":[{"type":"Ready","status":"True"},
                   {"type":"NetworkUnavailable","status":"True","message":"port 53 is in use"}]}}]
                """
                                .getBytes(UTF_8));

        var counts = NodeCounts.of(nodes.valueStream().toList());

        assertEquals(
                List.of(
                        "node a cannot start pods (SandboxUnavailable): no bridge plugin",
                        "node b has a fault in its pod network, Services or DNS (NetworkUnavailable): port 53 is in use"),
                counts.problems().stream().map(Problem::message).toList());
        assertEquals(2, counts.ready());
        assertEquals(0, counts.realReady());
    }

    /** What a reader of the OpenAPI document expects is there, and nothing else. */
    @Test
    void offSiteAgeIsTheUploadersAndItsProblemIsAWarning() {
        var offSite =
                new ArchiveStatus.OffSite(
                        true,
                        Optional.of(cluster.view().time().minusSeconds(90)),
                        "AccessDenied",
                        Optional.empty(),
                        Optional.empty(),
                        "",
                        0,
                        Optional.empty(),
                        Optional.empty());
        var archive =
                new ArchiveStatus(
                        "",
                        "",
                        Optional.empty(),
                        0,
                        Optional.empty(),
                        Optional.empty(),
                        "",
                        0,
                        Optional.of(offSite),
                        "",
                        List.of(),
                        List.of());
        cluster.server("s1").backups =
                new Backups(
                        true,
                        false,
                        Optional.empty(),
                        Optional.of(ServerReports.JSON.valueToTree(archive)));

        List<String> notes = Availability.of(document()).notes();

        assertTrue(notes.contains("newest off-site change: 90 s ago"), notes::toString);
        assertEquals(
                List.of(
                        "the off-site upload of s1 is failing: AccessDenied; run `trireme backup status`"),
                warnings());
    }

    private List<String> notesWithRecoveryKey(String server, String id) {
        var archive =
                new ArchiveStatus(
                        "",
                        "",
                        Optional.empty(),
                        0,
                        Optional.empty(),
                        Optional.empty(),
                        "",
                        0,
                        Optional.empty(),
                        id,
                        List.of(),
                        List.of());
        cluster.server(server).backups =
                new Backups(
                        true,
                        false,
                        Optional.empty(),
                        Optional.of(ServerReports.JSON.valueToTree(archive)));
        return warnings();
    }

    @Test
    void differentRecoveryKeysAreAWarningButAnUnknownOneIsNot() {
        List<String> quiet = notesWithRecoveryKey("s1", "aa");
        assertEquals(quiet, notesWithRecoveryKey("s2", "aa"));
        assertEquals(quiet, notesWithRecoveryKey("s3", ""));

        String notes = notesWithRecoveryKey("s2", "bb").toString();

        assertTrue(
                notes.contains("the servers have different recovery keys (s1: aa, s2: bb)"), notes);
    }

    @Test
    void documentsAreAsDescribed() throws IOException {
        cluster.lease("s2", -30);
        cluster.server("s3").version = 1;
        cluster.server("s4").contact = Contact.NOT_POLLED;
        cluster.server("s4").reported = false;
        usedBytes = 85;
        var events = JsonNodeFactory.instance.objectNode().put("server", "s1");
        events.putArray("events").add(EventLogTest.event(0, true).toJson(1));
        try (var in = getClass().getResourceAsStream("/io/trireme/deploy/trireme-openapi.json")) {
            var schemas = Json.parse(in.readAllBytes()).at("/components/schemas");
            assertDescribed(
                    schemas.path("io.trireme.v1.Leaders"),
                    LeadershipDocuments.leaders(cluster.view()));
            assertDescribed(
                    schemas.path("io.trireme.v1.Members"),
                    LeadershipDocuments.members(cluster.view()));
            assertDescribed(schemas.path("io.trireme.v1.Cluster"), document());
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

    @Test
    void holderInALaggingCacheDoesNotGetItsSuccessorsToken() {
        cluster.lease("s1", 0);
        var own = Optional.of(new Revision(50));
        var later = Optional.of(new Revision(51));

        assertEquals(own, cluster.leases.views(_ -> own, 0).getFirst().token());
        assertEquals(Optional.empty(), cluster.leases.views(_ -> later, 0).getFirst().token());
    }
}
