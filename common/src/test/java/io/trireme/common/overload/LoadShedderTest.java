package io.trireme.common.overload;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.common.overload.LoadShedder.Ticket;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;

final class LoadShedderTest {
    private long millis;
    private int shed;
    private final LoadShedder shedder = new LoadShedder(() -> millis * 1_000_000, () -> shed++);

    private Ticket enter() {
        return shedder.enter("flow", 0);
    }

    private List<Ticket> enter(int count) {
        return Stream.generate(this::enter).limit(count).toList();
    }

    private static boolean runs(Ticket ticket) {
        return ticket.admitted().getNow(false);
    }

    /** Returns the requests that fill the least limit, after a client gave up at 500 ms. */
    private List<Ticket> overload() {
        var running = enter(AdaptiveLimit.MIN);
        try (var late = enter()) {
            millis += 500;
            late.abandon();
        }
        return running;
    }

    @Test
    void nothingWaitsOrStaysWhileNoClientGivesUp() {
        var all = enter(1000);
        assertTrue(all.stream().allMatch(LoadShedderTest::runs));
        all.forEach(Ticket::close);
        all.forEach(Ticket::abandon);
        assertEquals(0, shedder.flowCount());
        assertEquals(0, shed);
    }

    @Test
    void cancellationInAQuietFlowSetsNoLimit() {
        enter().abandon();
        assertTrue(runs(enter(100).getLast()));
    }

    @Test
    void newestRequestRunsFirstAndOtherFlowsDoNotWait() {
        var running = overload();
        var older = enter();
        var newer = enter();
        running.getFirst().close();
        assertTrue(runs(newer));
        assertFalse(older.admitted().isDone());
        assertTrue(runs(shedder.enter("other", 0)));
    }

    @Test
    void waitingRequestThatIsAbandonedOrClosedIsShedOnceAndTakesNoTurn() {
        var running = overload();
        var stays = enter();
        var abandoned = enter();
        var closed = enter();
        abandoned.abandon();
        abandoned.close();
        closed.close();
        running.getFirst().close();
        assertFalse(abandoned.admitted().getNow(true));
        assertFalse(closed.admitted().getNow(true));
        assertTrue(runs(stays));
        assertEquals(2, shed);
    }

    @Test
    void patientRequestIsNotStarvedByNewerOnes() {
        var running = overload();
        var patient = enter();
        for (int i = 0; i < 3; i++) {
            var impatient = enter();
            millis += 500;
            impatient.abandon();
        }
        var newer = enter(100);
        running.subList(0, 4).forEach(Ticket::close);
        assertTrue(runs(patient));
        assertFalse(runs(newer.getFirst()));
    }

    @Test
    void limitEndsWhenClientsStopGivingUp() {
        var running = overload();
        var waiting = enter(100);
        millis += 1001;
        running.getFirst().close();
        assertTrue(waiting.stream().allMatch(LoadShedderTest::runs));
    }

    @Test
    void oldestRequestIsShedWhenTooManyBytesWait() {
        overload();
        var older = shedder.enter("flow", LoadShedder.WAITING_BYTES_MAX / 2);
        var newer = shedder.enter("flow", LoadShedder.WAITING_BYTES_MAX / 2);
        assertFalse(older.admitted().getNow(true));
        assertFalse(newer.admitted().isDone());
    }

    @Test
    void limitFallsBeforeRequestsMissTheirDeadline() {
        var limit = new AdaptiveLimit(100, 500_000_000, 0);
        for (int i = 0; i < 100; i++) {
            limit.succeeded(300_000_000);
        }
        assertTrue(limit.admits(74));
        assertFalse(limit.admits(75));
    }

    @Test
    void onlyALastingOverloadRejectsBeforeClientsGiveUpAndStillMeasuresTheirPatience() {
        var _ = overload();
        for (int i = 0; i < 2; i++) {
            var waiting = enter();
            assertEquals(OptionalLong.empty(), waiting.rejectionNanos());
            millis += 500;
            waiting.abandon();
        }

        var held = enter(16);

        assertEquals(OptionalLong.of(400_000_000), held.getFirst().rejectionNanos());
        assertEquals(15, held.stream().filter(one -> one.rejectionNanos().isPresent()).count());
    }

    @Test
    void onlyAWaitingRequestExpires() {
        var running = overload().getFirst();
        var waiting = enter();

        running.expire();
        waiting.expire();

        assertFalse(running.shedIfAbandoned());
        assertTrue(waiting.shedIfAbandoned());
        assertEquals(1, shed);
    }
}
