package io.trireme.store.ratis.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.delayedExecutor;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.util.Map;
import java.util.concurrent.CompletableFuture;

final class CandidateOrderTest {
    private static final TermIndex LAST = TermIndex.valueOf(3, 70);
    private static final long NEVER_MILLIS = 600_000;

    @Test
    void theLongerLogGoesFirst() {
        assertTrue(CandidateOrder.isAhead("n3", TermIndex.valueOf(3, 71), "n2", LAST));
        assertFalse(CandidateOrder.isAhead("n1", TermIndex.valueOf(3, 69), "n2", LAST));
    }

    @Test
    void aLaterTermMakesALogLongerWhateverItsIndex() {
        assertTrue(CandidateOrder.isAhead("n3", TermIndex.valueOf(4, 60), "n2", LAST));
        assertFalse(CandidateOrder.isAhead("n1", TermIndex.valueOf(2, 90), "n2", LAST));
    }

    @Test
    void theOnlyRivalIsWaitedForThoughItIsSlow() throws InterruptedException {
        var slow =
                CompletableFuture.supplyAsync(
                        () -> TermIndex.valueOf(3, 71), delayedExecutor(400, MILLISECONDS));

        assertEquals(1, CandidateOrder.ahead("n1", LAST, Map.of("n3", slow), NEVER_MILLIS));
    }

    @Test
    @Timeout(60)
    void ofFiveMembersASilentOneIsNotWaitedFor() throws InterruptedException {
        Map<String, CompletableFuture<TermIndex>> answers =
                Map.of(
                        "n2", completedFuture(TermIndex.valueOf(3, 71)),
                        "n3", completedFuture(LAST),
                        "n4", new CompletableFuture<>());

        assertEquals(1, CandidateOrder.ahead("n1", LAST, answers, NEVER_MILLIS));
    }

    @Test
    void aRivalThatStaysSilentCountsAsAnEqual() throws InterruptedException {
        assertEquals(
                1, CandidateOrder.ahead("n2", LAST, Map.of("n1", new CompletableFuture<>()), 1));
        assertEquals(
                0, CandidateOrder.ahead("n2", LAST, Map.of("n3", new CompletableFuture<>()), 1));
    }

    @Test
    void ofEqualLogsExactlyOneGoesFirst() {
        assertTrue(CandidateOrder.isAhead("n1", LAST, "n2", LAST));
        assertFalse(CandidateOrder.isAhead("n2", LAST, "n1", LAST));
    }
}
