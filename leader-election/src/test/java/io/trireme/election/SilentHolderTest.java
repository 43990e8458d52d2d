package io.trireme.election;

import static io.trireme.election.ElectionTrial.SECOND;
import static io.trireme.election.ElectionTrial.WALL;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.api.model.coordination.v1.LeaseBuilder;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** A candidate follows s2, whose Lease of 5 s was last renewed at 0. */
class SilentHolderTest {
    private final ElectionTrial trial = new ElectionTrial();
    private final LeaseElection election = trial.election;
    private Lease lease;

    private record Takeover(long at, Optional<TakeoverCause> cause) {}

    @BeforeEach
    void follow() {
        see(trial.held("s2_x", "2026-01-01T00:00:00Z"), 0);
    }

    @Test
    void overdueLeaseIsTakenWhenItsHolderIsReportedSilent() {
        election.silent("s2_x", 3 * SECOND);

        assertEquals(silent(3 * SECOND), takeoverFrom(3 * SECOND));
    }

    @Test
    void leaseIsNotTakenBeforeTwoRetryPeriodsWithoutRenewal() {
        election.silent("s2_x", SECOND / 2);

        assertEquals(silent(2 * SECOND), takeoverFrom(SECOND / 2));
    }

    @Test
    void renewalCancelsTheReport() {
        election.silent("s2_x", SECOND / 2);
        see(trial.held("s2_x", "2026-01-01T00:00:01Z"), SECOND);

        assertEquals(new Takeover(6 * SECOND, Optional.empty()), takeoverFrom(SECOND));
    }

    @Test
    void reportOfAnEarlierTermIsIgnored() {
        election.silent("s2_earlier", SECOND);

        assertEquals(new Takeover(5 * SECOND, Optional.empty()), takeoverFrom(SECOND));
    }

    @Test
    void preferredCandidateGetsItsTurnAfterTheReport() {
        election.holdBack(Duration.ofSeconds(1));
        election.silent("s2_x", 3 * SECOND);

        assertEquals(silent(4 * SECOND), takeoverFrom(3 * SECOND));
    }

    @Test
    void lateReportDoesNotDelayTheExpiry() {
        election.holdBack(Duration.ofSeconds(1));
        election.silent("s2_x", 6 * SECOND);

        assertEquals(6 * SECOND, takeoverFrom(6 * SECOND).at());
    }

    @Test
    void exitIsTheCauseEvenIfTheHolderWasSilentFirst() {
        election.silent("s2_x", SECOND);
        election.ended("s2_x", SECOND);

        assertEquals(new Takeover(SECOND, Optional.of(TakeoverCause.EXITED)), takeoverFrom(SECOND));
    }

    @Test
    void causeOfAnEarlierTermIsIgnoredAndRemoved() {
        var annotated =
                new LeaseBuilder(lease)
                        .editMetadata()
                        .addToAnnotations(TakeoverCause.ANNOTATION, "silent/s3_y")
                        .addToAnnotations("team", "a")
                        .endMetadata()
                        .build();

        assertEquals(Optional.empty(), TakeoverCause.find(annotated));
        assertEquals(
                Map.of("team", "a"),
                LeaseRecords.withCause(annotated, Optional.empty()).getMetadata().getAnnotations());
    }

    @Test
    void repeatedReportsOfAnUnhealthyHolderDoNotDelayTheTakeover() {
        election.holdBack(Duration.ofSeconds(1));
        election.unhealthy("s2_x", SECOND);
        election.unhealthy("s2_x", 3 * SECOND);

        assertEquals(
                new Takeover(3 * SECOND, Optional.of(TakeoverCause.UNHEALTHY)),
                takeoverFrom(3 * SECOND));
    }

    @Test
    void expiredLeaseIsTakenOnlyOnceEligibleAndAfterTheHoldBack() {
        election.holdBack(Duration.ofSeconds(1));
        election.eligible(false, 0);
        assertInstanceOf(ElectionStep.Wait.class, election.next(20 * SECOND, WALL));

        election.eligible(true, 21 * SECOND);

        assertEquals(22 * SECOND, takeoverFrom(21 * SECOND).at());
    }

    private static Takeover silent(long at) {
        return new Takeover(at, Optional.of(TakeoverCause.SILENT));
    }

    private void see(Lease seen, long now) {
        lease = seen;
        election.seen(Optional.of(seen), now);
    }

    private Takeover takeoverFrom(long from) {
        long now = from;
        while (true) {
            switch (election.next(now, WALL)) {
                case ElectionStep.Wait(var until) -> now = until;
                case ElectionStep.Read _ -> election.read(Optional.of(lease), now);
                case ElectionStep.Write write -> {
                    return new Takeover(now, TakeoverCause.find(write.lease()));
                }
                case ElectionStep other -> throw new AssertionError(other);
            }
        }
    }
}
