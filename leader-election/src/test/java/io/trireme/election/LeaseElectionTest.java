package io.trireme.election;

import static io.trireme.election.ElectionTrial.SECOND;
import static io.trireme.election.ElectionTrial.WALL;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.Optional;

/** How one that follows looks, waits and takes the lease. */
class LeaseElectionTest {
    private final ElectionTrial trial = new ElectionTrial();
    private final LeaseElection election = trial.election;

    @Test
    void missingLeaseIsCreatedAndItsVersionIsTheToken() {
        assertInstanceOf(ElectionStep.Read.class, election.next(0, WALL));
        election.read(Optional.empty(), 0);

        var write = assertInstanceOf(ElectionStep.Write.class, election.next(0, WALL));
        assertTrue(write.create());
        var spec = write.lease().getSpec();
        assertEquals("s1_t1", spec.getHolderIdentity());
        assertEquals(5, spec.getLeaseDurationSeconds());
        assertEquals(0, spec.getLeaseTransitions());
        election.written(trial.stored(write.lease()), 0, 1);

        var start = assertInstanceOf(ElectionStep.Start.class, election.next(1, WALL));
        assertEquals("11", start.fence().token());
    }

    @Test
    void heldLeaseIsTakenOnlyAfterItStoodStillForItsDurationByOurClock() {
        var held = trial.held("s2_x", "2001-01-01T00:00:00Z");
        election.next(0, WALL);
        election.read(Optional.of(held), 0);

        long now = 0;
        for (; now < 5 * SECOND; ) {
            var step = election.next(now, WALL);
            switch (step) {
                case ElectionStep.Wait(var until) -> now = until;
                case ElectionStep.Read _ -> election.read(Optional.of(held), now);
                default -> throw new AssertionError("too early at " + now + ": " + step);
            }
        }
        election.next(now, WALL);
        election.read(Optional.of(held), now);
        var write = assertInstanceOf(ElectionStep.Write.class, election.next(now, WALL));
        assertEquals(4, write.lease().getSpec().getLeaseTransitions(), "one more than before");
    }

    @Test
    void renewalByTheHolderStartsTheWaitAnew() {
        election.next(0, WALL);
        election.read(Optional.of(trial.held("s2_x", "2026-01-01T00:00:00Z")), 0);
        election.next(0, WALL);
        election.next(4 * SECOND, WALL);
        election.read(Optional.of(trial.held("s2_x", "2026-01-01T00:00:04Z")), 4 * SECOND);

        election.next(4 * SECOND, WALL);
        election.next(6 * SECOND, WALL);
        election.read(Optional.of(trial.held("s2_x", "2026-01-01T00:00:04Z")), 6 * SECOND);

        assertInstanceOf(ElectionStep.Wait.class, election.next(6 * SECOND, WALL));
    }

    @Test
    void releasedLeaseIsTakenAtOnce() {
        election.next(0, WALL);
        election.read(Optional.of(trial.held("", "2026-01-01T00:00:00Z")), 0);

        assertInstanceOf(ElectionStep.Write.class, election.next(0, WALL));
    }

    @Test
    void candidateThatIsNotPreferredHoldsBack() {
        election.holdBack(Duration.ofMillis(500));
        election.next(0, WALL);
        election.read(Optional.empty(), 0);

        var wait = assertInstanceOf(ElectionStep.Wait.class, election.next(0, WALL));
        assertEquals(SECOND / 2, wait.until());
        election.next(SECOND / 2, WALL);
        election.read(Optional.empty(), SECOND / 2);
        assertInstanceOf(ElectionStep.Write.class, election.next(SECOND / 2, WALL));
    }

    @Test
    void leaseOfAnEndedHolderIsTakenAtOnceAndAnothersIsNot() {
        var held = trial.held("s2_x", "2026-01-01T00:00:00Z");
        election.seen(Optional.of(held), 0);

        election.ended("s2_earlier", SECOND);
        assertInstanceOf(ElectionStep.Wait.class, election.next(SECOND, WALL));

        election.ended("s2_x", SECOND);
        assertInstanceOf(ElectionStep.Write.class, election.next(SECOND, WALL));
    }

    @Test
    void holdBackAfterAHoldersEndStartsWhenTheStoreResponds() {
        var held = Optional.of(trial.held("s2_x", "2026-01-01T00:00:00Z"));
        election.holdBack(Duration.ofMillis(500));
        election.seen(held, 0);
        election.ended("s2_x", SECOND);

        assertTrue(assertInstanceOf(ElectionStep.Read.class, election.next(SECOND, WALL)).fresh());
        election.failed(2 * SECOND);
        election.seen(held, 2 * SECOND);
        long now = 3 * SECOND;
        assertTrue(assertInstanceOf(ElectionStep.Read.class, election.next(now, WALL)).fresh());
        election.read(held, now);

        long turn = assertInstanceOf(ElectionStep.Wait.class, election.next(now, WALL)).until();
        assertEquals(now + SECOND / 2, turn);
        election.seen(held, turn);
        assertInstanceOf(ElectionStep.Write.class, election.next(turn, WALL));
    }

    @Test
    void candidateWithoutAWatchReadsTheLeaseOfAnEndedHolderFirst() {
        var held = Optional.of(trial.held("s2_x", "2026-01-01T00:00:00Z"));
        election.read(held, 0);
        assertInstanceOf(ElectionStep.Wait.class, election.next(0, WALL));

        election.ended("s2_x", SECOND);

        assertEquals(
                new ElectionStep.Read(false, SECOND + SECOND / 2), election.next(SECOND, WALL));
        election.read(held, SECOND);
        assertInstanceOf(ElectionStep.Write.class, election.next(SECOND, WALL));
    }

    @Test
    void watchedLeaseIsTakenWhenItLapsesAndLookedAtLessOften() {
        var held = trial.held("s2_x", "2026-01-01T00:00:00Z");
        election.seen(Optional.of(held), SECOND);

        var wait = assertInstanceOf(ElectionStep.Wait.class, election.next(SECOND, WALL));
        assertEquals(3 * SECOND, wait.until(), "two retry periods: the next renewal comes before");
        election.seen(Optional.of(held), 5 * SECOND + SECOND / 2);
        wait =
                assertInstanceOf(
                        ElectionStep.Wait.class, election.next(5 * SECOND + SECOND / 2, WALL));
        assertEquals(6 * SECOND, wait.until(), "the same state again prolongs nothing");
    }

    @Test
    void writeWithoutAnswerThatWasDoneLaterIsNoRivals() {
        var free = trial.held("", "2026-01-01T00:00:00Z");
        election.seen(Optional.of(free), 0);
        var first = assertInstanceOf(ElectionStep.Write.class, election.next(0, WALL));
        election.failed(SECOND);
        election.seen(Optional.of(free), 2 * SECOND);
        assertInstanceOf(ElectionStep.Write.class, election.next(2 * SECOND, WALL));
        election.refused(2 * SECOND);

        // What was in its way was its own first attempt.
        election.seen(Optional.of(trial.stored(first.lease())), 4 * SECOND);

        assertEquals("", election.rival());
        assertInstanceOf(
                ElectionStep.Write.class,
                election.next(4 * SECOND, WALL),
                "its own lease need not be waited out");
    }

    @Test
    void leaseThatWasWonWithoutAnAnswerIsTakenAnewForACertainToken() {
        election.next(0, WALL);
        election.read(Optional.empty(), 0);
        var write = assertInstanceOf(ElectionStep.Write.class, election.next(0, WALL));
        election.failed(SECOND / 2);

        // Someone may have annotated it since: its version need not be the fence's token.
        election.seen(Optional.of(trial.stored(trial.stored(write.lease()))), SECOND);

        var again = assertInstanceOf(ElectionStep.Write.class, election.next(SECOND, WALL));
        assertNotEquals(LeaseRecords.holder(write.lease()), LeaseRecords.holder(again.lease()));
        election.written(trial.stored(again.lease()), SECOND, SECOND);
        var start = assertInstanceOf(ElectionStep.Start.class, election.next(SECOND, WALL));
        assertEquals("13", start.fence().token());
    }

    @Test
    void followerWaitsShortlyAgainOnceAnotherRenewsByItsLooks() {
        long now = outage();

        election.read(Optional.of(trial.held("s2_x", "2026-01-01T00:00:04Z")), now);

        assertEquals(SECOND / 2, answerTimeOfTheNextLook(now));
    }

    @Test
    void followerWaitsShortlyAgainOnceAnotherRenewsByItsWatch() {
        long now = outage();
        election.failed(now);

        election.seen(Optional.of(trial.held("s2_x", "2026-01-01T00:00:04Z")), now);

        assertEquals(SECOND / 2, answerTimeOfTheNextLook(now));
    }

    /** Another's lease was seen, then no look had an answer; the next one is under way. */
    private long outage() {
        election.next(0, WALL);
        election.read(Optional.of(trial.held("s2_x", "2026-01-01T00:00:00Z")), 0);
        long now = 0;
        for (int failures = 0; failures < 4; ) {
            switch (election.next(now, WALL)) {
                case ElectionStep.Wait(var until) -> now = until;
                case ElectionStep.Read _ -> {
                    election.failed(now);
                    failures++;
                }
                case ElectionStep other -> throw new AssertionError(other);
            }
        }
        now += SECOND;
        var look = assertInstanceOf(ElectionStep.Read.class, election.next(now, WALL));
        assertEquals(3 * SECOND, look.giveUpAt() - now, "the longest");
        return now;
    }

    private long answerTimeOfTheNextLook(long from) {
        long now = from;
        while (true) {
            switch (election.next(now, WALL)) {
                case ElectionStep.Wait(var until) -> now = until;
                case ElectionStep.Read(_, var giveUpAt) -> {
                    return giveUpAt - now;
                }
                case ElectionStep other -> throw new AssertionError(other);
            }
        }
    }

    @Test
    void followerLooksIntoTheCacheAndLeaderDoesNot() {
        // A fresh read waits for a quorum: a follower's count would begin only after an outage.
        var look = assertInstanceOf(ElectionStep.Read.class, election.next(0, WALL));
        assertFalse(look.fresh());

        trial.lead();
        election.next(SECOND, WALL);
        election.refused(SECOND);

        var again = assertInstanceOf(ElectionStep.Read.class, election.next(SECOND, WALL));
        assertTrue(again.fresh());
    }
}
