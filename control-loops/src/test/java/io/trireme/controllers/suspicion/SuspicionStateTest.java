package io.trireme.controllers.suspicion;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.api.names.SuspicionReport;
import io.trireme.controllers.suspicion.SuspicionState.Status;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** The suspect is the node "x". */
final class SuspicionStateTest {
    private static final Duration LEASE = Duration.ofSeconds(40);

    private final SuspicionState state = new SuspicionState();
    private Instant now = Instant.EPOCH;
    private long revision;

    @Test
    void oneReporterIsNotEnoughHoweverOftenItNamesTheNode() {
        report("a", "x", "x");
        report("a", "x");
        report("x", "x");

        assertEquals(Status.UNSUSPECTED, status());
    }

    @Test
    void twoReportersOutweighAnEarlierHeartbeatUntilOneWithdraws() {
        heartbeat();
        report("a", "x");
        report("b", "y", "x");
        assertEquals(Status.UNREACHABLE, status());

        report("b", "y");
        assertEquals(Status.UNSUSPECTED, status());
    }

    @Test
    void laterHeartbeatOutweighsRenewedReportsUntilTheNextOneIsOverdue() {
        report("a", "x");
        report("b", "x");
        heartbeat();
        now = now.plusSeconds(14);
        report("a", "x");
        report("b", "x");
        report("c", "x");
        assertEquals(Status.DISPUTED, status());

        now = now.plusSeconds(1);
        assertEquals(Status.UNREACHABLE, status());
    }

    @Test
    void heartbeatThatArrivesLateButWasWrittenFirstDisputesNothing() {
        long written = ++revision;
        report("a", "x");
        report("b", "x");

        state.heartbeat("x", written, LEASE, now);

        assertEquals(Status.UNREACHABLE, status());
    }

    @Test
    void nodesThatReturnFromAPartitionCannotBlameTheOtherSide() {
        heartbeat();
        report("x", "a", "b");
        report("y", "a", "b");

        state.heartbeat("a", ++revision, LEASE, now);
        report("a", "x", "y");
        report("b", "x", "y");
        assertEquals(Status.UNSUSPECTED, status());

        report("x");
        report("y");
        assertEquals(Status.UNSUSPECTED, status());

        report("a", "x");
        report("b", "x");
        assertEquals(Status.UNREACHABLE, status());
    }

    @Test
    void reportExpiresThoughItsNodeIsWrittenAgain() {
        var unchanged = new SuspicionReport(List.of("x"), "then");
        state.report("a", unchanged, ++revision, now);
        now = now.plusSeconds(29);
        state.report("a", unchanged, ++revision, now);
        report("b", "x");
        assertEquals(Status.UNREACHABLE, status());

        now = now.plusSeconds(1);
        assertEquals(Status.UNSUSPECTED, status());
    }

    @Test
    void malformedAndHugeReportsAreBounded() {
        assertEquals(List.of(), SuspicionReport.of(null).nodes());
        assertEquals(List.of("a", "b"), parse(" a,,b ,a,").nodes());
        var names = new StringBuilder();
        for (int i = 0; i < 10_000; i++) {
            names.append(i).append(',');
        }
        assertEquals(SuspicionReport.NODES_MAX, parse(names.toString()).nodes().size());
    }

    private static SuspicionReport parse(String names) {
        return SuspicionReport.of(Map.of(SuspicionReport.NODES_ANNOTATION, names));
    }

    private void report(String reporter, String... suspects) {
        state.report(
                reporter, new SuspicionReport(List.of(suspects), "r" + ++revision), revision, now);
    }

    private void heartbeat() {
        state.heartbeat("x", ++revision, LEASE, now);
    }

    private Status status() {
        return state.status("x", now);
    }
}
