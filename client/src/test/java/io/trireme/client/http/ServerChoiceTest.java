package io.trireme.client.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class ServerChoiceTest {
    private static final long PATIENCE = ServerChoice.PATIENCE.toNanos();

    private final ServerChoice choice = new ServerChoice(3, ServerChoice.PATIENCE);

    @Test
    void aPatientClientKeepsASlowServer() {
        var patient = new ServerChoice(3, ServerChoice.PATIENCE.multipliedBy(10));
        var _ = patient.begin(0, 0);

        assertEquals(0, patient.first(10 * PATIENCE - 1));
        assertEquals(1, patient.first(10 * PATIENCE));
    }

    @Test
    void serverThatAnswersIsKept() {
        choice.end(choice.begin(0, 0), PATIENCE - 1);

        assertEquals(0, choice.first(10 * PATIENCE));
    }

    @Test
    void callWithoutAnAnswerSendsTheNextOneElsewhere() {
        var _ = choice.begin(0, 0);

        assertEquals(0, choice.first(PATIENCE - 1));
        assertEquals(1, choice.first(PATIENCE));
    }

    @Test
    void callThatWasGivenUpInVainSendsTheNextOneElsewhere() {
        choice.end(choice.begin(0, 0), PATIENCE);

        assertEquals(1, choice.first(PATIENCE));
    }

    @Test
    void severalCallsThatHangMoveTheChoiceOnOnce() {
        var _ = choice.begin(0, 0);
        var _ = choice.begin(0, 1);
        choice.failed(0);

        assertEquals(1, choice.first(2 * PATIENCE));
    }

    /** Until its own limit ends it, a call hangs at a server that may be the best one again. */
    @Test
    void callThatHangsForLongMovesTheChoiceOnOnce() {
        var hanging = choice.begin(0, 0);
        assertEquals(1, choice.first(PATIENCE));
        choice.failed(1);
        choice.failed(2);

        assertEquals(0, choice.first(2 * PATIENCE));
        choice.end(hanging, 3 * PATIENCE);
        assertEquals(0, choice.first(3 * PATIENCE));
    }
}
