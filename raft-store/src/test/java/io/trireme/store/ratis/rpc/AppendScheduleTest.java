package io.trireme.store.ratis.rpc;

import static io.trireme.store.ratis.rpc.AppendSchedule.RETRY_NANOS;
import static io.trireme.store.ratis.rpc.AppendSchedule.Send.ENTRIES;
import static io.trireme.store.ratis.rpc.AppendSchedule.Send.HEARTBEAT;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

class AppendScheduleTest {
    private static final long BEAT = 250_000_000;

    private int depth = 1;
    private final AppendSchedule schedule = new AppendSchedule(BEAT, () -> depth, 0);

    @Test
    void aNewLeaderMakesItselfKnownAtOnce() {
        assertEquals(Optional.of(HEARTBEAT), schedule.due(9, 9, 0));
    }

    @Test
    void entriesWaitForTheAnswerToThoseBefore() {
        schedule.sent(ENTRIES, 0);
        assertEquals(Optional.empty(), schedule.due(5, 9, 1));

        schedule.accepted(ENTRIES);
        assertEquals(Optional.of(ENTRIES), schedule.due(5, 9, 1));
    }

    @Test
    void oneHeartbeatGoesBesideEntriesThatTakeLong() {
        schedule.sent(ENTRIES, 0);
        assertEquals(BEAT - 7, schedule.restNanos(7));
        assertEquals(Optional.of(HEARTBEAT), schedule.due(5, 9, BEAT));

        schedule.sent(HEARTBEAT, BEAT);
        assertEquals(Optional.empty(), schedule.due(5, 9, 3 * BEAT));
        assertEquals(BEAT, schedule.restNanos(3 * BEAT));
    }

    @Test
    void entriesTakeThePlaceOfAHeartbeatThatIsWanted() {
        schedule.sent(HEARTBEAT, 0);
        schedule.accepted(HEARTBEAT);
        schedule.wantHeartbeat();
        assertEquals(Optional.of(HEARTBEAT), schedule.due(9, 9, 1));
        assertEquals(Optional.of(ENTRIES), schedule.due(5, 9, 1));

        schedule.sent(ENTRIES, 1);
        assertEquals(Optional.empty(), schedule.due(5, 9, 2));
    }

    @Test
    void afterAFailureThereIsAPauseAndThenNoEntryUntilAHeartbeatIsAnswered() {
        schedule.sent(ENTRIES, 0);
        schedule.failed(ENTRIES, 0);
        assertEquals(Optional.empty(), schedule.due(5, 9, RETRY_NANOS - 1));
        assertEquals(1, schedule.restNanos(RETRY_NANOS - 1));
        assertEquals(Optional.of(HEARTBEAT), schedule.due(5, 9, RETRY_NANOS));

        schedule.sent(HEARTBEAT, RETRY_NANOS);
        assertEquals(Optional.empty(), schedule.due(5, 9, RETRY_NANOS));
        schedule.accepted(HEARTBEAT);
        assertEquals(Optional.of(ENTRIES), schedule.due(5, 9, RETRY_NANOS));
    }

    @Test
    void entriesThatKeepFailingAreTriedMoreRarelyWhileHeartbeatsGoOn() {
        for (int i = 0; i < 10; i++) {
            schedule.sent(ENTRIES, 0);
            schedule.failed(ENTRIES, 0);
            schedule.accepted(HEARTBEAT);
        }

        long pause = AppendSchedule.ENTRIES_RETRY_NANOS_MAX;
        assertEquals(Optional.of(HEARTBEAT), schedule.due(5, 9, pause - 1));
        assertEquals(Optional.of(ENTRIES), schedule.due(5, 9, pause));
    }

    @Test
    void aFollowerThatRejectsAgainAndAgainMakesNoHotLoop() {
        for (int i = 0; i <= AppendSchedule.QUICK_REJECTIONS; i++) {
            assertEquals(Optional.of(ENTRIES), schedule.due(5, 9, 0));
            schedule.sent(ENTRIES, 0);
            schedule.rejected(ENTRIES, 0);
        }

        assertEquals(Optional.empty(), schedule.due(5, 9, 0));
        assertEquals(Optional.of(ENTRIES), schedule.due(5, 9, RETRY_NANOS));
    }

    private void sendUpTo(long last) {
        assertEquals(Optional.of(ENTRIES), schedule.due(5, 9, 0));
        schedule.sent(ENTRIES, 0);
        assertEquals(Optional.empty(), schedule.due(5, 9, 0), "it has not left yet");
        schedule.mayContinueAt(last + 1);
    }

    @Test
    void newEntriesGoAheadOfResponsesUpToTheDepth() {
        depth = 2;
        sendUpTo(5);
        assertEquals(Optional.empty(), schedule.due(5, 6, 0));
        sendUpTo(6);
        assertEquals(Optional.empty(), schedule.due(5, 9, 0));

        schedule.accepted(ENTRIES);

        assertEquals(Optional.of(ENTRIES), schedule.due(6, 9, 0));
        assertEquals(OptionalLong.of(7), schedule.findAhead());
    }

    @Test
    void afterARejectionTheOthersEndBeforeEntriesAreSentAgain() {
        depth = 4;
        sendUpTo(5);
        sendUpTo(6);

        schedule.rejected(ENTRIES, 0);

        assertEquals(Optional.empty(), schedule.due(5, 9, 0));
        schedule.accepted(ENTRIES);
        assertEquals(Optional.of(ENTRIES), schedule.due(6, 9, 0));
        assertEquals(OptionalLong.empty(), schedule.findAhead());
    }

    @Test
    void withdrawnEntriesGoOnceNoneAreUnderWay() {
        depth = 4;
        sendUpTo(5);
        schedule.sent(ENTRIES, 0);

        schedule.withdrawn();

        assertEquals(Optional.empty(), schedule.due(5, 9, 0));
        schedule.accepted(ENTRIES);
        assertEquals(Optional.of(ENTRIES), schedule.due(6, 9, 0));
    }

    @Test
    void messagesThatFailTogetherCauseOnePause() {
        depth = 4;
        List.of(5L, 6L, 7L).forEach(this::sendUpTo);

        for (int i = 0; i < 3; i++) {
            schedule.failed(ENTRIES, 0);
        }
        schedule.accepted(HEARTBEAT);

        assertEquals(Optional.of(ENTRIES), schedule.due(5, 9, RETRY_NANOS));
    }
}
