package io.trireme.deploy.status;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.deploy.status.ServerStatus.Raft;
import io.trireme.deploy.status.ServerStatus.State;
import io.trireme.deploy.status.ServerStatus.Versions;
import io.trireme.store.health.Symptom;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

final class UpgradeCheckTest {
    private static final long COMMITTED = 1_000;
    private static final Versions NEW = new Versions(2, 1, Optional.of(List.of()));
    private static final ServerStatus A = server("a", "leader", COMMITTED, NEW);
    private static final ServerStatus B = server("b", "follower", COMMITTED, NEW);
    private static final ServerStatus C =
            server("c", "follower", COMMITTED, Versions.FIRST_RELEASE);

    @Test
    void aServerThatIsDownMayBeStoppedButNoOther() {
        var down = ServerStatus.unreachable("c", Optional.empty(), "c:1", State.DOWN, "no process");
        assertTrue(check("c", A, B, down).safe());
        assertEquals(
                List.of(
                        "c is not ready: no process",
                        "without b, the number of healthy voting members is 1, and a quorum is 2"),
                check("b", A, B, down).problems());
    }

    @Test
    void aMemberThatLagsDoesNotCount() {
        var behind = server("b", "follower", 500, NEW);
        assertEquals("b is 500 log entries behind", check("c", A, behind, C).problems().getFirst());
    }

    @Test
    void aLearnerIsNoPartOfTheQuorum() {
        var voters = new TreeMap<>(Map.of("a", true, "b", true, "c", false));
        var status = ClusterStatus.of(List.of(A, B, C));
        assertFalse(UpgradeCheck.of("b", status, voters, COMMITTED).safe());
        assertTrue(UpgradeCheck.of("c", status, voters, COMMITTED).safe());
    }

    @Test
    void aSnapshotTransferMustFinishFirst() {
        var sending = new Versions(2, 1, Optional.of(List.of("snapshot-transfer")));
        assertEquals(
                List.of("a snapshot transfer is in progress"),
                check("b", server("a", "leader", COMMITTED, sending), B, C).problems());
    }

    @Test
    void aTimeoutIsUnknownAndNotALostQuorum() {
        var silent =
                ServerStatus.unreachable("a", Optional.empty(), "a:1", State.UNKNOWN, "timeout");
        assertTrue(
                check("b", silent, B, C).problems().contains("the state of a is unknown: timeout"));
        var status = ClusterStatus.of(List.of(silent, B, C));
        String table = StatusTable.of(status, Instant.EPOCH);
        assertTrue(table.contains("\nquorum unknown: 1 of 3 servers"), table);
        assertFalse(table.contains("down") || table.contains("no quorum"), table);
        assertTrue(
                status.toJson(Instant.EPOCH, List.of())
                        .toPrettyString()
                        .contains("\"quorumKnown\" : false"));
    }

    @Test
    void statusNamesTheServersThatHoldTheVersion() {
        String table = StatusTable.of(ClusterStatus.of(List.of(A, B, C)), Instant.EPOCH);
        assertTrue(table.contains("\ncluster version 1; still to upgrade: c\n"), table);
        table = StatusTable.of(ClusterStatus.of(List.of(A, B)), Instant.EPOCH);
        assertTrue(table.contains("trireme upgrade finish"), table);
    }

    @Test
    void anUnhealthyServerIsNamedAndOnlyItMayStop() {
        String line = "b: no disk sync has finished for 4 s";
        var leader =
                with(
                        A,
                        new HealthFindings(
                                Map.of("b", "no disk sync has finished for 4 s"), false, Map.of()));
        var status = ClusterStatus.of(List.of(leader, B, C));

        assertEquals(line, check("c", leader, B, C).problems().getFirst());
        assertTrue(check("b", leader, B, C).safe());
        assertFalse(status.isHealthy());
        assertTrue(StatusTable.of(status, Instant.EPOCH).lines().anyMatch(line::equals));
        assertTrue(
                status.toJson(Instant.EPOCH, List.of())
                        .toPrettyString()
                        .contains("\"unhealthy\" : \"no disk sync"));
    }

    @Test
    void statusDoesNotSuggestARecoveryForADamagedServer() {
        var leader =
                with(A, new HealthFindings(Map.of("c", Symptom.DAMAGED.cause()), false, Map.of()));
        var down = ServerStatus.unreachable("c", Optional.empty(), "c:1", State.DOWN, "no process");

        String table = StatusTable.of(ClusterStatus.of(List.of(leader, B, down)), Instant.EPOCH);

        assertTrue(table.contains("\nc: its state is damaged; it repairs itself"), table);
        assertFalse(table.contains("trireme recover"), table);
    }

    @Test
    void statusSaysWhyAServerWithOtherDataIsDown() {
        var leader =
                with(A, new HealthFindings(Map.of("c", Symptom.DIFFERS.cause()), false, Map.of()));
        var down = ServerStatus.unreachable("c", Optional.empty(), "c:1", State.DOWN, "no process");

        String table = StatusTable.of(ClusterStatus.of(List.of(leader, B, down)), Instant.EPOCH);

        assertTrue(table.contains("\nc: its data differs from its peers'"), table);
    }

    @Test
    void noOtherServerMayStopWhileInformersLoad() {
        var restarted = with(B, new HealthFindings(Map.of(), true, Map.of()));

        assertEquals(
                List.of("the informers of b are still loading"),
                check("c", A, restarted, C).problems());
        assertTrue(check("b", A, restarted, C).safe());
    }

    private static ServerStatus with(ServerStatus server, HealthFindings health) {
        return new ServerStatus(
                server.name(),
                server.pid(),
                server.apiAddress(),
                server.ready(),
                server.reason(),
                server.raft(),
                server.leases(),
                server.state(),
                server.versions(),
                "",
                health);
    }

    private static UpgradeCheck check(String server, ServerStatus... servers) {
        var voters = new TreeMap<>(Map.of("a", true, "b", true, "c", true));
        return UpgradeCheck.of(server, ClusterStatus.of(List.of(servers)), voters, COMMITTED);
    }

    private static ServerStatus server(String name, String role, long applied, Versions versions) {
        return new ServerStatus(
                name,
                Optional.empty(),
                name + ":1",
                true,
                "",
                Optional.of(new Raft(role, 1, "a", Duration.ZERO, applied, 0, 1, false)),
                new TreeMap<>(),
                State.UP,
                Optional.of(versions));
    }
}
