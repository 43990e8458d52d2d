package io.trireme.chaos.scenario;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.chaos.history.Outcome;
import io.trireme.chaos.history.RegisterHistory;
import io.trireme.chaos.history.RegisterHistory.Read;
import io.trireme.chaos.history.RegisterHistory.Write;
import io.trireme.chaos.history.WorkloadVerdict;
import io.trireme.chaos.report.CheckResult;
import io.trireme.chaos.report.Operations;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

final class HistoryChecksTest {
    private static final List<Write> WRITES =
            List.of(
                    new Write(0, 0, 1, Outcome.ACKNOWLEDGED),
                    new Write(1, 10, 11, Outcome.ACKNOWLEDGED),
                    new Write(2, 20, 21, Outcome.UNKNOWN),
                    new Write(3, 30, 31, Outcome.REFUSED),
                    new Write(4, 40, 41, Outcome.ACKNOWLEDGED));

    /** One read between the writes of 1 and 2. */
    private static HistoryChecks history(long read, List<Long> watched, long finalValue) {
        var counter =
                new RegisterHistory(
                        "c", WRITES, List.of(new Read("r", read, 15, 16)), Map.of("w", watched));
        return new HistoryChecks(
                new WorkloadVerdict(
                        List.of(counter), new TreeMap<>(Map.of("s", Map.of("c", finalValue)))));
    }

    private static List<String> failed(HistoryChecks history) {
        return history.checks().stream()
                .filter(check -> !check.findings().isEmpty())
                .map(CheckResult::name)
                .toList();
    }

    @Test
    void unknownWriteThatWasNotAppliedIsNotLost() {
        var history = history(1, List.of(0L, 1L, 4L), 4);

        assertEquals(List.of(), failed(history));
        assertEquals(new Operations(3, 1, 1, 1, 0, 0), history.operations());
    }

    @Test
    void droppedWriteIsLostAlthoughALaterOneHidesIt() {
        var history = history(0, List.of(0L, 4L), 4);

        assertEquals(List.of("durability", "linearizability", "watches"), failed(history));
        assertEquals(new Operations(3, 1, 1, 1, 1, 1), history.operations());
    }

    @Test
    void writeThatARestartForgotIsLost() {
        var history = history(1, List.of(0L, 1L, 4L), 1);

        assertEquals(List.of("durability"), failed(history));
        assertEquals(1, history.operations().lost());
    }

    @Test
    void staleReadLosesNothing() {
        var history = history(0, List.of(0L, 1L, 4L), 4);

        assertEquals(List.of("linearizability"), failed(history));
        assertEquals(new Operations(3, 1, 1, 1, 0, 1), history.operations());
    }
}
