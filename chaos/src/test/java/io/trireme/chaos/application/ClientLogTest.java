package io.trireme.chaos.application;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

final class ClientLogTest {
    private static final long SECOND = 1_000_000_000;

    /** A request that hangs is logged after later ones. */
    private static final ClientLog LOG =
            ClientLog.parse(
                    """
                    99.00 99.50 -
                    100.00 100.00 web-a
                    101.10 101.12 web-b
                    Terminated
                    101.00 103.00 -
                    108.60 108.61 web-b
                    108.50 110.50 -
                    112.00 112.01 web-c
                    112.10 11
                    """,
                    -100 * SECOND);

    @Test
    void timesAreShiftedAndLatenciesRoundedUp() {
        assertEquals(
                new ClientLog.Request(0, 10_000_000, Optional.of("web-a")), LOG.requests().get(1));
        assertEquals(7, LOG.requests().size());
    }

    @Test
    void outageLastsUntilTheLastFailureAlthoughOtherPodsServe() {
        assertEquals(Duration.ofMillis(7500), LOG.outage(SECOND));
        assertEquals(2, LOG.since(SECOND).failures());
    }

    @Test
    void longestFailureCountsFromTheLastSuccess() {
        assertEquals(Duration.ofMillis(7400), LOG.longestFailure());
    }

    @Test
    void failuresBeforeAFaultAreNoOutage() {
        assertEquals(Duration.ZERO, LOG.outage(111 * SECOND));
    }

    @Test
    void requestsAfterTheLastFailureAreOrderedByStart() {
        assertEquals(List.of("web-b", "web-c"), LOG.sinceLastFailure().responders());
    }
}
