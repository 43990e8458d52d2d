package io.trireme.deploy.balancer;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.time.Duration;

final class InFlightTrackerTest {
    private final InFlightTracker conversation = new InFlightTracker(at(0));

    private static long at(double seconds) {
        return Duration.ofMillis(Math.round(1000 * seconds)).toNanos();
    }

    private static double patience(Health health) {
        var patience =
                health == Health.SILENT ? InFlightTracker.SILENCE_MAX : InFlightTracker.ANSWER_MAX;
        return patience.toSeconds();
    }

    private boolean mayEnd(double seconds, Health health) {
        return conversation.mayEnd(at(seconds), health, at(seconds));
    }

    @ParameterizedTest
    @EnumSource
    void clientThatWaitsKeepsItsConnectionAsLongAsAnAnswerMayTake(Health health) {
        conversation.clientSpeaks(at(100));
        assertFalse(mayEnd(100 + patience(health) - 0.1, health));
        assertTrue(mayEnd(100 + patience(health), health));
    }

    @ParameterizedTest
    @EnumSource
    void watchThatIsSilentEndsAtOnce(Health health) {
        conversation.clientSpeaks(at(1));
        conversation.serverSpeaks(at(2));
        conversation.serverSpeaks(at(99.9));
        assertTrue(mayEnd(101, health));
    }

    /** A client that goes on to ask would else stay with a server that hangs for ever. */
    @Test
    void repeatedQuestionsDoNotMakeTheFirstOneYounger() {
        conversation.clientSpeaks(at(100));
        conversation.clientSpeaks(at(104));
        assertTrue(mayEnd(100 + patience(Health.SILENT), Health.SILENT));
    }

    @Test
    void serverThatAnswersButIsUnreadyLosesItsClientsWhenTheyPause() {
        conversation.clientSpeaks(at(100));
        conversation.serverSpeaks(at(100.5));
        assertFalse(mayEnd(101, Health.UNREADY), "the answer may go on");
        assertTrue(mayEnd(101.5, Health.UNREADY));
    }

    /** Over HTTP/2 what it said may have been an event, and a write is still to be answered. */
    @Test
    void serverThatIsSilentToProbesAndSpeaksToItsClientKeepsIt() {
        conversation.clientSpeaks(at(100));
        conversation.serverSpeaks(at(100.5));
        assertFalse(mayEnd(105, Health.SILENT));
    }

    /** A client that tries again at once would else stay with a server that has no quorum. */
    @ParameterizedTest
    @EnumSource
    void clientThatNeverPausesMovesAllTheSame(Health health) {
        long outdone = at(100);
        for (double now = 100; now < 100 + InFlightTracker.TALK_MAX.toSeconds(); now += 0.5) {
            conversation.clientSpeaks(at(now));
            conversation.serverSpeaks(at(now + 0.1));
            assertFalse(conversation.mayEnd(at(now + 0.2), health, outdone));
        }
        assertTrue(
                conversation.mayEnd(outdone + InFlightTracker.TALK_MAX.toNanos(), health, outdone));
    }
}
