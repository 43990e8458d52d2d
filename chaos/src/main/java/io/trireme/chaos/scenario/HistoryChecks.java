package io.trireme.chaos.scenario;

import io.trireme.chaos.history.Outcome;
import io.trireme.chaos.history.RegisterHistory;
import io.trireme.chaos.history.WorkloadVerdict;
import io.trireme.chaos.report.CheckResult;
import io.trireme.chaos.report.Operations;

import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;

/** The results of the history checkers, in the terms of a report. */
record HistoryChecks(WorkloadVerdict verdict) {
    private static final int FINDINGS_MAX = 20;

    Operations operations() {
        return new Operations(
                sum(history -> history.count(Outcome.ACKNOWLEDGED)),
                sum(history -> history.count(Outcome.REFUSED)),
                sum(history -> history.count(Outcome.UNKNOWN)),
                sum(history -> history.reads().size()),
                sum(history -> lost(history).size()),
                sum(RegisterHistory::staleReads));
    }

    List<CheckResult> checks() {
        var durability = new ArrayList<String>();
        var reads = new ArrayList<String>();
        var watches = new ArrayList<String>();
        for (RegisterHistory history : verdict.histories()) {
            for (long value : lost(history)) {
                durability.add(
                        "%s: the acknowledged write of %d was lost"
                                .formatted(history.name(), value));
            }
            reads.addAll(history.readViolations());
            watches.addAll(history.watchViolations());
        }
        durability.addAll(verdict.finalViolations());
        long calls = sum(history -> history.writes().size() + history.reads().size());
        long events =
                sum(history -> history.watched().values().stream().mapToLong(List::size).sum());
        return List.of(
                check(
                        "durability",
                        sum(history -> history.count(Outcome.ACKNOWLEDGED))
                                + " acknowledged writes",
                        durability),
                check(
                        "linearizability",
                        calls + " operations on " + verdict.histories().size() + " keys",
                        reads),
                check("watches", events + " events, complete and in order", watches));
    }

    private static CheckResult check(String name, String summary, List<String> findings) {
        var shown = new ArrayList<>(findings.subList(0, Math.min(findings.size(), FINDINGS_MAX)));
        if (findings.size() > FINDINGS_MAX) {
            shown.add("and " + (findings.size() - FINDINGS_MAX) + " more");
        }
        return new CheckResult(name, summary, shown);
    }

    private List<Long> lost(RegisterHistory history) {
        long finalValue =
                verdict.held().values().stream()
                        .mapToLong(values -> values.getOrDefault(history.name(), -1L))
                        .min()
                        .orElseThrow();
        return history.lostWrites(finalValue);
    }

    private long sum(ToLongFunction<RegisterHistory> count) {
        return verdict.histories().stream().mapToLong(count).sum();
    }
}
