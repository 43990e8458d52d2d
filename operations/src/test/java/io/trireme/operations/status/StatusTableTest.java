package io.trireme.operations.status;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.operations.status.ServerStatus.LeaseStatus;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;

final class StatusTableTest {
    private static LeaseStatus lease(String holder, String renewed) {
        return new LeaseStatus(holder, false, "2026-11-23T10:00:00Z", renewed, 2);
    }

    @Test
    void lagIsTheClustersThoughTheServerReportsNone() {
        var cluster = TestView.healthy();
        cluster.server("s3").index = 958;

        String table = StatusTable.details(new TestDocument(cluster).status(), Instant.EPOCH);

        assertEquals(
                List.of("LAG", "0", "0", "42"),
                table.lines().limit(4).map(line -> line.split(" +", -1)[7]).toList());
    }

    private static ServerStatus server(String name, LeaseStatus lease) {
        return TestDocument.up(name, "follower", Duration.ZERO, 3, Map.of("scheduler", lease));
    }

    private static ServerStatus supporting(String name, int version) {
        return TestDocument.up(name, "follower", Duration.ZERO, version, Map.of());
    }

    private static String json(ClusterStatus status, Instant now) {
        return StatusSummary.of(status).toJson(now, List.of()).toPrettyString();
    }

    @Test
    void downServerHasDashes() {
        var up = server("server-1", lease("server-1", "2026-11-23T10:00:30Z"));
        var down = TestDocument.silent("server-2", ServerStatus.State.DOWN, "no process");
        assertEquals(
                """
                SERVER     PID   API             READY   RAFT       TERM   APPLIED   LAG   VERSION
                server-1   7     server-1:6443   yes     follower   3      12        0     3
                server-2   -     server-2:6443   no      down       -      -         -     -

                LEADER OF   HOLDER     SINCE   TRANSITIONS
                scheduler   server-1   60s     2

                cluster version 3
                """,
                StatusTable.details(
                        ClusterStatus.of(List.of(up, down)),
                        Instant.parse("2026-11-23T10:01:00Z")));
    }

    @Test
    void whoDidNotRenewItsLeaseLeadsNoMore() {
        var lease =
                new LeaseStatus(
                        "server-1", true, "2026-11-23T10:00:00Z", "2026-11-23T10:00:48Z", 2);
        var status = ClusterStatus.of(List.of(server("server-2", lease)));
        Instant now = Instant.parse("2026-11-23T10:01:00Z");
        String table = StatusTable.of(status, now);
        assertTrue(
                table.contains(
                        """
                        LEADER OF   HOLDER                       SINCE   TRANSITIONS
                        scheduler   - (server-1 until 12s ago)   -       2
                        """),
                table);
        assertTrue(json(status, now).contains("\"lapsed\" : true"), () -> json(status, now));
    }

    @Test
    void newestRenewalTellsTheLeader() {
        var stale = server("server-1", lease("old", "2026-11-23T10:00:00Z"));
        var fresh = server("server-2", lease("new", "2026-11-23T10:00:09Z"));
        assertEquals(
                "new", ClusterStatus.of(List.of(stale, fresh)).leaders().get("scheduler").holder());
        assertEquals(
                "new", ClusterStatus.of(List.of(fresh, stale)).leaders().get("scheduler").holder());
    }

    @Test
    void withoutQuorumSaysSoAndHowOldTheAnswerIs() {
        var follower = server("server-1", lease("server-2", "2026-11-23T10:00:30Z"));
        var status = ClusterStatus.of(List.of(follower, server("server-2", lease("x", ""))));
        String json = json(status, Instant.parse("2026-11-23T10:01:00Z"));
        assertTrue(json.contains("\"quorum\" : false"), json);
        assertTrue(json.contains("\"asOf\" : \"2026-11-23T10:00:30Z\""), json);
    }

    @Test
    void leaderThatLostItsFollowersIsNoQuorum() {
        var alone = TestDocument.up("server-1", "leader", Duration.ofSeconds(6), 3, Map.of());
        assertFalse(ClusterStatus.of(List.of(alone)).hasQuorum());
    }

    @Test
    void statusNamesTheServersThatHoldTheVersion() {
        var servers = List.of(supporting("a", 4), supporting("b", 4), supporting("c", 3));

        String table = StatusTable.details(ClusterStatus.of(servers), Instant.EPOCH);
        assertTrue(table.contains("\ncluster version 3; still to upgrade: c\n"), table);
        table = StatusTable.details(ClusterStatus.of(servers.subList(0, 2)), Instant.EPOCH);
        assertTrue(table.contains("trireme upgrade finish"), table);
    }
}
