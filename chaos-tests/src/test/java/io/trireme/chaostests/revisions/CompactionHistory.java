package io.trireme.chaostests.revisions;

import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.trireme.chaostests.revisions.StoreCall.Failure;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Checks which revisions were readable: all from the last compaction to the present, and no others.
 * Only the workload's compactions count, because automatic ones stay minutes behind them.
 */
final class CompactionHistory {
    /** The reads of a given revision, and the compactions. */
    private final List<StoreCall> calls;

    private final RevisionOrder order;

    /** The first start of a compaction that may have been applied, by its revision. */
    private final NavigableMap<Long, Long> requestedNanos = new TreeMap<>();

    /** The first end of a call which showed that the store was compacted to at least a revision. */
    private final NavigableMap<Long, Long> confirmedNanos = new TreeMap<>();

    CompactionHistory(List<StoreCall> all, RevisionOrder order) {
        this.calls =
                all.stream()
                        .filter(call ->
                                target(call) > 0
                                        || call.failedWith(Failure.COMPACTED)
                                        || call.failedWith(Failure.FUTURE_REVISION))
                        .toList();
        this.order = order;
        for (StoreCall call : calls) {
            boolean compacts = call.request() instanceof CompactionRequest;
            if (compacts && call.mayBeApplied()) {
                requestedNanos.merge(target(call), call.startNanos(), Math::min);
            }
            if ((compacts && call.isAcknowledged()) || call.failedWith(Failure.COMPACTED)) {
                confirmedNanos.merge(rejectedFrom(call), call.endNanos(), Math::min);
            }
        }
    }

    boolean wasRequested(long revision) {
        return requestedNanos.containsKey(revision);
    }

    List<String> violations() {
        var found = new ArrayList<String>();
        for (StoreCall call : calls) {
            long target = target(call);
            if (call.isAcknowledged() && target > call.revision()) {
                found.add("future revision accepted: " + call);
            }
            if (call.isAcknowledged() && anyBefore(confirmedNanos, call, call.startNanos())) {
                found.add("compacted revision accepted: " + call);
            }
            if (call.failedWith(Failure.COMPACTED)
                    && (target == 0 || !anyBefore(requestedNanos, call, call.endNanos()))) {
                found.add("history lost without a compaction: " + call);
            }
            if (call.failedWith(Failure.FUTURE_REVISION)
                    && target <= order.revisionMin(call.startNanos())) {
                found.add("past revision rejected as future: " + call);
            }
        }
        return found;
    }

    /** Whether one of the compactions that would reject the call lies before a time. */
    private static boolean anyBefore(
            NavigableMap<Long, Long> compactions, StoreCall call, long nanos) {
        return compactions.tailMap(rejectedFrom(call)).values().stream()
                .anyMatch(time -> time < nanos);
    }

    /** The compacted revision itself can be read, but not compacted again. */
    private static long rejectedFrom(StoreCall call) {
        return call.request() instanceof CompactionRequest ? target(call) : target(call) + 1;
    }

    private static long target(StoreCall call) {
        return switch (call.request()) {
            case RangeRequest range -> range.getRevision();
            case CompactionRequest compaction -> compaction.getRevision();
            default -> 0;
        };
    }
}
