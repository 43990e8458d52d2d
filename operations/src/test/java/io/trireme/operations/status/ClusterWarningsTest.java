package io.trireme.operations.status;

import static io.trireme.operations.status.TestDocument.fields;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.codec.Json;
import io.trireme.config.report.Problem;
import io.trireme.config.report.ServerReports;
import io.trireme.operations.status.ServerReport.Backups;
import io.trireme.operations.status.ServerReport.Certificates;
import io.trireme.operations.status.ServerView.Contact;
import io.trireme.protection.archive.ArchiveStatus;
import io.trireme.protection.archive.ArchiveStatusSource;

import org.junit.jupiter.api.Test;

import tools.jackson.databind.JsonNode;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

final class ClusterWarningsTest {
    private final TestView cluster = TestView.healthy();
    private final TestDocument served = new TestDocument(cluster);

    @Test
    void scheduleWithoutABackupIsLevelZero() {
        cluster.server("s1").backups = TestView.backups(true, false, Optional.empty());

        assertTrue(served.json().at("/backup/scheduled").asBoolean());
        assertEquals(0, served.json().at("/level/reached").asInt());
    }

    @Test
    void newestBackupIsReported() {
        cluster.server("s1").backups =
                TestView.backups(true, false, Optional.of(TestView.START.minusSeconds(60)));
        cluster.server("s3").backups = TestView.backups(true, false, Optional.of(TestView.START));

        assertEquals(
                "true 2026-12-01T10:00:30Z s3",
                fields(served.json().path("backup"), "scheduled", "last", "server"));
        assertEquals(0, served.json().path("warnings").size());
        assertEquals(
                "4 Level 5 needs two ready nodes that run containers, and has 1.",
                fields(served.json().path("level"), "reached", "next"));
    }

    @Test
    void warningsNameTheServerAndTheRemedy() {
        cluster.servers
                .values()
                .forEach(server ->
                        server.backups = TestView.backups(false, false, Optional.empty()));
        cluster.server("s2").certificates =
                new Certificates(
                        Optional.of(TestView.START.plus(Duration.ofDays(12))),
                        false,
                        Optional.empty());
        served.usedBytes = 85;

        assertEquals(
                List.of(
                        "the store uses 85 % of its quota; delete objects, or raise it; run `trireme config set quota-backend-bytes=BYTES`",
                        "a certificate of s2 expires at 2026-12-13T10:00:30Z; run `sudo trireme certificates status` on s2",
                        "no server takes scheduled backups, which need an interval and a writable backup-dir; run `trireme config set backup-interval=6h`"),
                served.warnings());
    }

    @Test
    void selfRepairIsAWarningForOneDay() {
        cluster.server("s2").lastRepair = Optional.of(TestView.START.minus(Duration.ofHours(23)));
        cluster.server("s3").lastRepair = Optional.of(TestView.START.minus(Duration.ofHours(25)));

        assertEquals(
                List.of(
                        "s2 began a self-repair 23h ago, because its data was damaged or lost; check its log and disk; run `sudo journalctl -u trireme-server` on s2"),
                served.warnings());
    }

    @Test
    void statusCommandShowsFailuresLevelAndWarnings() {
        cluster.server("s1").backups = TestView.backups(true, false, Optional.of(TestView.START));
        cluster.server("s3").backups = TestView.backups(true, true, Optional.empty());
        ClusterStatus status = served.status();
        JsonNode json = StatusSummary.of(status).toJson(TestView.START, List.of());

        assertEquals(
                "1 4 Level 5 needs two ready nodes that run containers, and has 1.",
                fields(json, "failuresTolerated", "level", "nextLevelNeeds"));
        assertTrue(
                StatusTable.details(status, TestView.START).endsWith("containers, and has 1.\n"));
        assertEquals(
                List.of("the last backup of s3 failed " + Problem.SERVER_LOG + " s3"),
                TestDocument.rows(json.path("problems"), "message", "command", "machine"));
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

        var counts = NodeCounts.of(nodes.valueStream());

        assertEquals(
                List.of(
                        "node a cannot start pods (SandboxUnavailable): no bridge plugin",
                        "node b has a fault in its pod network, Services or DNS (NetworkUnavailable): port 53 is in use"),
                counts.problems().stream().map(Problem::message).toList());
        assertEquals(2, counts.ready());
        assertEquals(0, counts.realReady());
    }

    @Test
    void offSiteAgeIsTheUploadersAndItsProblemIsAWarning() {
        upload("s1", 90, "AccessDenied");

        String text = StatusTable.details(served.status(), TestView.START);

        assertTrue(text.contains("\nnewest off-site change: 90 s ago\n"), text);
        assertEquals(
                List.of(
                        "the off-site upload of s1 is failing: AccessDenied; run `trireme backup status`"),
                served.warnings());
    }

    @Test
    void onlyServerIsAtLevelOneWhileItsUploadsSucceed() {
        cluster.servers.keySet().retainAll(List.of("s1"));
        cluster.server("s1").backups =
                new Backups(
                        true,
                        false,
                        Optional.of(TestView.START),
                        Optional.empty(),
                        Optional.of(new ServerReport.Copies(false, true, false)));
        upload("s1", 1, "");
        assertEquals(1, served.json().at("/level/reached").asInt());

        upload("s1", 1, "AccessDenied");
        assertEquals(0, served.json().at("/level/reached").asInt());
    }

    @Test
    void deadUploaderIsNotJudgedOnceAnotherUploads() {
        upload("s3", 300, "");
        cluster.server("s3").contact = Contact.REFUSED;
        upload("s2", 1, "");

        assertEquals(List.of("server-down"), served.ids());
        assertEquals(1, served.json().at("/backup/offSite/ageSeconds").asInt());
    }

    @Test
    void changesAreNotOffSiteWhileNobodyReplacesADeadUploader() {
        upload("s3", 300, "");
        cluster.server("s3").contact = Contact.REFUSED;

        assertEquals(List.of("server-down", "off-site-behind"), served.ids());
    }

    @Test
    void noFeatureJudgesAnUnreachableServerByItsLastReport() {
        TestView.Server lost = cluster.server("s3");
        lost.backups = TestView.backups(true, true, Optional.of(TestView.START.plusSeconds(1)));
        lost.certificates = new Certificates(Optional.of(TestView.START), true, Optional.empty());
        lost.lastRepair = Optional.of(TestView.START);
        assertEquals(List.of("certificate-expired", "backup-failed", "self-repair"), served.ids());

        lost.contact = Contact.SILENT;

        assertEquals(List.of("server-unreachable"), served.ids());
        assertEquals("s1", served.json().at("/backup/server").asString());
    }

    private void upload(String server, int secondsAgo, String problem) {
        var offSite =
                new ArchiveStatus.OffSite(
                        true,
                        Optional.of(cluster.view().time().minusSeconds(secondsAgo)),
                        problem,
                        Optional.empty(),
                        Optional.empty(),
                        "",
                        0,
                        0,
                        Optional.empty());
        reportArchive(server, Optional.of(offSite), "");
    }

    private void reportArchive(String server, Optional<ArchiveStatus.OffSite> offSite, String key) {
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
                        offSite,
                        key,
                        List.of(),
                        List.of());
        var report = ServerReports.JSON.createObjectNode();
        report.set("backups", ReportExchange.toTree(cluster.server(server).backups));
        new ArchiveStatusSource(() -> archive).addToReport(report);
        cluster.server(server).backups =
                ReportExchange.fromTree(report.path("backups"), Backups.class);
    }

    private List<String> notesWithRecoveryKey(String server, String id) {
        reportArchive(server, Optional.empty(), id);
        return served.warnings();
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
}
