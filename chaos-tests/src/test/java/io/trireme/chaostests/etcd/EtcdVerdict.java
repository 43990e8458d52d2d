package io.trireme.chaostests.etcd;

import io.trireme.chaos.history.Outcome;
import io.trireme.chaostests.revisions.StoreHistory;
import io.trireme.chaostests.revisions.WatchHistory;
import io.trireme.chaostests.revisions.WatchHistory.Compacted;
import io.trireme.chaostests.revisions.WatchHistory.Opened;
import io.trireme.chaostests.revisions.WatchHistory.Progress;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * What a workload's notes say of the store.
 *
 * @param summary how much was done, and what failed how
 * @param violations every broken promise; empty when all is well
 */
public record EtcdVerdict(
        List<String> summary, List<String> violations, long writes, StoreHistory history) {
    public EtcdVerdict {
        summary = List.copyOf(summary);
        violations = List.copyOf(violations);
    }

    /**
     * @param finalState the violations that the members showed after the workload
     */
    static EtcdVerdict of(Notes notes, StoreHistory history, List<String> finalState) {
        var violations = new ArrayList<>(history.violations());
        violations.addAll(finalState);
        return new EtcdVerdict(
                summary(notes, history.watches()),
                violations,
                notes.writes(Outcome.ACKNOWLEDGED),
                history);
    }

    private static List<String> summary(Notes notes, List<WatchHistory> watched) {
        long reads = notes.reads().stream().mapToLong(List::size).sum();
        long overtaken = 0;
        long told = 0;
        long opened = 0;
        long bookmarks = 0;
        for (var history : watched) {
            for (var event : history.events()) {
                told += event instanceof WatchHistory.Told(var changes) ? changes.size() : 0;
                opened += event instanceof Opened ? 1 : 0;
                overtaken += event instanceof Compacted ? 1 : 0;
                bookmarks += event instanceof Progress ? 1 : 0;
            }
        }
        var lines = new ArrayList<String>();
        lines.add(
                "%d writes acknowledged, %d unknown, %d refused; %d reads"
                        .formatted(
                                notes.writes(Outcome.ACKNOWLEDGED),
                                notes.writes(Outcome.UNKNOWN),
                                notes.writes(Outcome.REFUSED),
                                reads));
        lines.add(
                "%d watchers: %d changes, %d bookmarks, connected %d times, %d after a compaction"
                        .formatted(watched.size(), told, bookmarks, opened, overtaken));
        notes.failures().forEach((words, times) -> lines.add(times + " x " + words));
        return lines;
    }

    /**
     * @param writesMin how many writes must have been acknowledged, so that the rest means anything
     * @throws AssertionError if a promise was broken or too little was done
     */
    public void requireKept(long writesMin) {
        if (!violations.isEmpty()) {
            throw new AssertionError(
                    violations.size()
                            + " broken promises:\n"
                            + violations.stream().limit(20).collect(Collectors.joining("\n")));
        }
        if (writes < writesMin) {
            throw new AssertionError("only " + writes + " writes were acknowledged");
        }
    }
}
