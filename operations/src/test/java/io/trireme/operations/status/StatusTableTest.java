package io.trireme.operations.status;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.operations.status.ServerStatus.LeaseStatus;
import io.trireme.operations.status.ServerStatus.Raft;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

final class StatusTableTest {
    private static LeaseStatus lease(String holder, String renewed) {
        return new LeaseStatus(holder, false, "2026-11-23T10:00:00Z", renewed, 2);
    }

    @Test
    void serverThatIsNotReadyLagsBehindTheOthersThoughItReportsNoLag() {
        String table =
                StatusTable.details(
                        ClusterStatus.of(
                                List.of(
                                        applied("a", true, 50),
                                        applied("b", true, 49),
                                        applied("c", false, 8))),
                        Instant.EPOCH);

        assertEquals(
                List.of("LAG", "0", "0", "42"),
                table.lines().limit(4).map(line -> line.split(" +", -1)[7]).toList());
    }

    private static ServerStatus applied(String name, boolean ready, long index) {
        var raft = new Raft("follower", 3, "a", Duration.ZERO, index, 0, 9, false);
        return new ServerStatus(
                name,
                Optional.empty(),
                "127.0.0.1:1",
                ready,
                "",
                Optional.of(raft),
                new TreeMap<>());
    }

    @Test
    void downServerHasDashes() {
        var up =
                new ServerStatus(
                        "server-1",
                        Optional.of(7L),
                        "127.0.0.1:1",
                        true,
                        "",
                        Optional.of(
                                new Raft("leader", 3, "server-1", Duration.ZERO, 12, 0, 9, false)),
                        new TreeMap<>(
                                Map.of("scheduler", lease("server-1", "2026-11-23T10:00:30Z"))));
        var down =
                new ServerStatus(
                        "server-2",
                        Optional.empty(),
                        "127.0.0.1:2",
                        false,
                        "no process",
                        Optional.empty(),
                        new TreeMap<>());
        assertEquals(
                """
                SERVER     PID   API           READY   RAFT     TERM   APPLIED   LAG   VERSION
                server-1   7     127.0.0.1:1   yes     leader   3      12        0     -
                server-2   -     127.0.0.1:2   no      down     -      -         -     -

                LEADER OF   HOLDER     SINCE   TRANSITIONS
                scheduler   server-1   60s     2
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
        assertTrue(
                status.toJson(now, List.of()).toPrettyString().contains("\"lapsed\" : true"),
                () -> status.toJson(now, List.of()).toPrettyString());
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
        var follower =
                new ServerStatus(
                        "server-1",
                        Optional.of(7L),
                        "127.0.0.1:1",
                        false,
                        "etcd: no leader is known",
                        Optional.of(
                                new Raft(
                                        "candidate",
                                        4,
                                        "",
                                        Duration.ofSeconds(31),
                                        12,
                                        0,
                                        9,
                                        false)),
                        new TreeMap<>(
                                Map.of("scheduler", lease("server-2", "2026-11-23T10:00:30Z"))));
        var status = ClusterStatus.of(List.of(follower, server("server-2", lease("x", ""))));
        String json =
                status.toJson(Instant.parse("2026-11-23T10:01:00Z"), List.of()).toPrettyString();
        assertTrue(json.contains("\"quorum\" : false"), json);
        assertTrue(json.contains("\"asOf\" : \"2026-11-23T10:00:30Z\""), json);
    }

    @Test
    void leaderThatLostItsFollowersIsNoQuorum() {
        var alone =
                new ServerStatus(
                        "server-1",
                        Optional.of(7L),
                        "127.0.0.1:1",
                        false,
                        "",
                        Optional.of(
                                new Raft(
                                        "leader",
                                        4,
                                        "server-1",
                                        Duration.ofSeconds(6),
                                        1,
                                        0,
                                        1,
                                        false)),
                        new TreeMap<>());
        assertFalse(ClusterStatus.of(List.of(alone)).hasQuorum());
    }

    @Test
    void statusNamesTheServersThatHoldTheVersion() {
        var servers = List.of(supporting("a", 2), supporting("b", 2), supporting("c", 1));

        String table = StatusTable.details(ClusterStatus.of(servers), Instant.EPOCH);
        assertTrue(table.contains("\ncluster version 1; still to upgrade: c\n"), table);
        table = StatusTable.details(ClusterStatus.of(servers.subList(0, 2)), Instant.EPOCH);
        assertTrue(table.contains("trireme upgrade finish"), table);
    }

    private static ServerStatus supporting(String name, int version) {
        return new ServerStatus(
                name,
                Optional.empty(),
                name + ":1",
                true,
                "",
                Optional.of(new Raft("follower", 1, "a", Duration.ZERO, 1, 0, 1, false)),
                new TreeMap<>(),
                ServerStatus.State.UP,
                Optional.of(new ServerStatus.Versions(version, 1)));
    }

    private static ServerStatus server(String name, LeaseStatus lease) {
        return new ServerStatus(
                name,
                Optional.empty(),
                "127.0.0.1:1",
                true,
                "",
                Optional.empty(),
                new TreeMap<>(Map.of("scheduler", lease)));
    }
}
