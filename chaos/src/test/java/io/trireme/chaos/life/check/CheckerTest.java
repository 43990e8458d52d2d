package io.trireme.chaos.life.check;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.chaos.life.check.Observation.CredentialUse;
import io.trireme.chaos.life.check.Observation.FencedWrites;
import io.trireme.chaos.life.check.Observation.Impairment;
import io.trireme.chaos.life.check.Observation.Leader;
import io.trireme.chaos.life.check.Observation.LossReport;
import io.trireme.chaos.life.check.Observation.MissedWrite;
import io.trireme.chaos.life.check.Observation.OperationResult;
import io.trireme.chaos.life.check.Observation.PossibleLoss;
import io.trireme.chaos.life.check.Observation.RestoreFailed;
import io.trireme.chaos.life.check.Observation.Restored;
import io.trireme.chaos.life.check.Observation.Reverted;
import io.trireme.chaos.life.check.Observation.ServerStates;
import io.trireme.chaos.life.check.Observation.Status;
import io.trireme.chaos.life.check.Observation.Unrecovered;
import io.trireme.chaos.life.check.Observation.Unwitnessed;
import io.trireme.chaos.life.check.Observation.Usage;
import io.trireme.chaos.life.check.Observation.Write;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Each invariant with a planted violation, beside the nearest history that is right. */
final class CheckerTest {
    private static final Map<String, String> FIRST = Map.of("a", "1");
    private static final Map<String, String> BOTH = Map.of("a", "1", "b", "2");

    private final Checker checker = new Checker();

    @BeforeEach
    void writeTwoKeys() {
        checker.observe(new Write("a", "1", at(1), at(2)));
        checker.observe(new Write("b", "2", at(5), at(6)));
    }

    private static Duration at(int second) {
        return Duration.ofSeconds(second);
    }

    private static ServerStates state(Map<String, String> entries) {
        return new ServerStates(at(20), Map.of("s1", entries));
    }

    private String check(Observation... observations) {
        List.of(observations).forEach(checker::observe);
        return checker.check().stream().map(Violation::toString).collect(Collectors.joining("\n"));
    }

    @Test
    void lostWriteIsFound() {
        assertEquals("", check(state(BOTH)));
        assertEquals("writes: s1 lacks acknowledged writes: b", check(state(FIRST)));
    }

    @Test
    void writeThatWasMissingOnlyForAWhileIsFound() {
        assertEquals(
                "writes: a read from s1 missed the acknowledged b",
                check(new MissedWrite("s1", new Write("b", "2", at(5), at(6))), state(BOTH)));
    }

    @Test
    void changedValueIsFound() {
        assertEquals(
                "writes: s1 has other values than were written: b",
                check(state(Map.of("a", "1", "b", "3"))));
    }

    @Test
    void revertMayLoseWritesOnlyIfThatIsReported() {
        assertEquals(
                "writes: s1 lost writes to revert, and nothing reported it: b",
                check(
                        new LossReport(at(3), "an earlier loss"),
                        new PossibleLoss("revert", at(4), at(8)),
                        state(FIRST)));
        assertEquals("", check(new LossReport(at(9), "abandoned")));
    }

    @Test
    void onlyTheLossOfAnUnwitnessedWriteNeedsNoReport() {
        assertEquals(
                "writes: s1 lacks acknowledged writes: b",
                check(new Unwitnessed("b"), state(FIRST)));
        assertEquals("", check(new PossibleLoss("revert", at(0), at(8))));
        assertEquals(
                "writes: s1 lost writes to revert, and nothing reported it: a",
                check(state(Map.of())));
    }

    @Test
    void revertMayNotLoseWritesFromBeforeOrAfterIt() {
        assertEquals(
                "writes: s1 lacks acknowledged writes: a, b",
                check(
                        new PossibleLoss("revert", at(3), at(4)),
                        new LossReport(at(9), "abandoned"),
                        state(Map.of())));
    }

    @Test
    void serversThatDifferInAnUnacknowledgedWriteAreFound() {
        assertEquals(
                "agreement: compared with s1, s2 also has c",
                check(
                        new ServerStates(
                                at(3), Map.of("s1", FIRST, "s2", Map.of("a", "1", "c", "3")))));
    }

    @Test
    void clusterWithoutAReadyServerDoesNotPass() {
        assertEquals("agreement: no server is ready", check(new ServerStates(at(9), Map.of())));
    }

    @Test
    void twoLeadersOfOneTermAreFoundWithinOneHistory() {
        assertEquals(
                "",
                check(
                        new Leader(at(1), "store", 4, "s1"),
                        new PossibleLoss("revert", at(0), at(2)),
                        new Leader(at(3), "store", 4, "s2")));
        assertEquals(
                "agreement: s2 and s3 both led the store in term 4",
                check(new Leader(at(4), "store", 4, "s3")));
    }

    @Test
    void onlyARevertOfTheFormerLeaderExplainsASecondLeaderOfItsTerm() {
        assertEquals(
                "",
                check(
                        new Leader(at(1), "store", 4, "s1"),
                        new Reverted("s1", at(2)),
                        new Leader(at(3), "store", 4, "s2")));
        assertEquals(
                "agreement: s2 and s3 both led the store in term 4",
                check(
                        new Reverted("s2", at(2)),
                        new Reverted("s1", at(4)),
                        new Leader(at(5), "store", 4, "s3")));
    }

    @Test
    void fencedPodThatWritesAfterItsReplacementIsFound() {
        assertEquals("", check(new FencedWrites("db", List.of("x", "x", "y", "y"))));
        assertEquals(
                "agreement: copy x of db wrote after its replacement y",
                check(new FencedWrites("db", List.of("x", "y", "x"))));
    }

    @Test
    void restoreOfAStateThatNeverExistedIsFound() {
        assertEquals("", check(new Restored("noon", BOTH, BOTH, List.of())));
        assertEquals(
                "restores: the restore of noon lacks b; also has c",
                check(new Restored("noon", BOTH, Map.of("a", "1", "c", "3"), List.of())));
    }

    @Test
    void restoreWithOldKeysIsFound() {
        assertEquals(
                "restores: the restore of noon rejects the token",
                check(new Restored("noon", BOTH, BOTH, List.of("token"))));
    }

    @Test
    void failedRestoreIsFound() {
        assertEquals(
                "restores: noon does not restore: wrong key",
                check(new RestoreFailed("noon", "wrong key")));
    }

    @Test
    void operationThatMissedAMemberIsFound() {
        assertEquals(
                "", check(new OperationResult("upgrade", true, Map.of("s1", "new", "s2", "new"))));
        assertEquals(
                "operations: upgrade differs between the members: {s1=new, s2=old}",
                check(new OperationResult("upgrade", true, Map.of("s1", "new", "s2", "old"))));
    }

    @Test
    void stuckOperationIsFound() {
        assertEquals(
                "operations: upgrade has not ended: {s1=old}",
                check(new OperationResult("upgrade", false, Map.of("s1", "old"))));
    }

    @Test
    void revokedCredentialThatWorksIsFound() {
        assertEquals("", check(new CredentialUse("token", "s1", true, false)));
        assertEquals(
                "credentials: s2 accepts the revoked token",
                check(new CredentialUse("token", "s2", true, true)));
    }

    @Test
    void validCredentialThatFailsIsFound() {
        assertEquals("", check(new CredentialUse("token", "s1", false, true)));
        assertEquals(
                "credentials: s2 rejects the valid token",
                check(new CredentialUse("token", "s2", false, false)));
    }

    @Test
    void leakIsFound() {
        assertEquals("", check(new Usage("threads", 50, 10, 60)));
        assertEquals(
                "idle: 61 threads, up from 50; at most 10 more were expected",
                check(new Usage("threads", 50, 10, 61)));
    }

    @Test
    void statusThatHidesAViolationIsFound() {
        assertEquals(
                "operations: s1 is down",
                check(new Unrecovered("s1 is down"), new Status(at(8), List.of("s1"))));
        assertEquals(
                "operations: s1 is down\nstatus: the status had no problem while 'operations' did not hold",
                check(new Status(at(9), List.of())));
    }

    @Test
    void statusThatHidesAFaultIsFound() {
        assertEquals(
                "",
                check(
                        new Impairment("off-site", at(3), at(6)),
                        new Status(at(2), List.of()),
                        new Status(at(4), List.of("the off-site upload fails")),
                        new Status(at(6), List.of())));
        assertEquals(
                "status: the status at 5 s did not mention off-site: [no quorum]",
                check(new Status(at(5), List.of("no quorum"))));
    }

    @Test
    void featureAddsItsOwnInvariant() {
        record Orphan(String name) implements Observation {}
        checker.register(
                new Invariant(
                        "add-ons",
                        "Nothing is left behind",
                        seen -> seen.all(Orphan.class).map(Orphan::name)));
        assertEquals("add-ons: a claim", check(new Orphan("a claim")));
    }

    @Test
    void idleLevelsAreReportedOnlyOnceMeasured() {
        var fresh = new Checker();
        assertEquals(
                List.of("writes", "agreement", "restores", "operations", "credentials", "status"),
                fresh.invariants().stream().map(Invariant::name).toList());

        fresh.observe(new Observation.Usage("threads", 10, 5, 10));

        assertEquals(
                1, fresh.invariants().stream().filter(one -> one.name().equals("idle")).count());
    }
}
