package io.trireme.store.ratis.rpc;

import static io.trireme.store.ratis.rpc.AppendSchedule.RETRY_NANOS;
import static io.trireme.store.ratis.rpc.AppendSchedule.Send.ENTRIES;
import static io.trireme.store.ratis.rpc.AppendSchedule.Send.HEARTBEAT;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

import java.util.Optional;

class AppendScheduleTest {
    private static final long BEAT = 250_000_000;

    private final AppendSchedule schedule = new AppendSchedule(BEAT, 0);

    @Test
    void aNewLeaderMakesItselfKnownAtOnce() {
        assertEquals(Optional.of(HEARTBEAT), schedule.due(false, 0));
    }

    @Test
    void entriesWaitForTheAnswerToThoseBefore() {
        schedule.sent(ENTRIES, 0);
        assertEquals(Optional.empty(), schedule.due(true, 1));

        schedule.accepted(ENTRIES);
        assertEquals(Optional.of(ENTRIES), schedule.due(true, 1));
    }

    @Test
    void oneHeartbeatGoesBesideEntriesThatTakeLong() {
        schedule.sent(ENTRIES, 0);
        assertEquals(BEAT - 7, schedule.restNanos(7));
        assertEquals(Optional.of(HEARTBEAT), schedule.due(true, BEAT));

        schedule.sent(HEARTBEAT, BEAT);
        assertEquals(Optional.empty(), schedule.due(true, 3 * BEAT));
        assertEquals(BEAT, schedule.restNanos(3 * BEAT));
    }

    @Test
    void entriesTakeThePlaceOfAHeartbeatThatIsWanted() {
        schedule.sent(HEARTBEAT, 0);
        schedule.accepted(HEARTBEAT);
        schedule.wantHeartbeat();
        assertEquals(Optional.of(HEARTBEAT), schedule.due(false, 1));
        assertEquals(Optional.of(ENTRIES), schedule.due(true, 1));

        schedule.sent(ENTRIES, 1);
        assertEquals(Optional.empty(), schedule.due(true, 2));
    }

    @Test
    void afterAFailureThereIsAPauseAndThenNoEntryUntilAHeartbeatIsAnswered() {
        schedule.sent(ENTRIES, 0);
        schedule.failed(ENTRIES, 0);
        assertEquals(Optional.empty(), schedule.due(true, RETRY_NANOS - 1));
        assertEquals(1, schedule.restNanos(RETRY_NANOS - 1));
        assertEquals(Optional.of(HEARTBEAT), schedule.due(true, RETRY_NANOS));

        schedule.sent(HEARTBEAT, RETRY_NANOS);
        assertEquals(Optional.empty(), schedule.due(true, RETRY_NANOS));
        schedule.accepted(HEARTBEAT);
        assertEquals(Optional.of(ENTRIES), schedule.due(true, RETRY_NANOS));
    }

    @Test
    void entriesThatKeepFailingAreTriedMoreRarelyWhileHeartbeatsGoOn() {
        for (int i = 0; i < 10; i++) {
            schedule.failed(ENTRIES, 0);
            schedule.accepted(HEARTBEAT);
        }

        long pause = AppendSchedule.ENTRIES_RETRY_NANOS_MAX;
        assertEquals(Optional.of(HEARTBEAT), schedule.due(true, pause - 1));
        assertEquals(Optional.of(ENTRIES), schedule.due(true, pause));
    }

    @Test
    void aFollowerThatRejectsAgainAndAgainMakesNoHotLoop() {
        for (int i = 0; i <= AppendSchedule.QUICK_REJECTIONS; i++) {
            assertEquals(Optional.of(ENTRIES), schedule.due(true, 0));
            schedule.sent(ENTRIES, 0);
            schedule.rejected(ENTRIES, 0);
        }

        assertEquals(Optional.empty(), schedule.due(true, 0));
        assertEquals(Optional.of(ENTRIES), schedule.due(true, RETRY_NANOS));
    }
}
