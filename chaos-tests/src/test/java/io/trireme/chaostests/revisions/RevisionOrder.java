package io.trireme.chaostests.revisions;

import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/** The relation between revisions and real time, taken from the linearizable responses. */
final class RevisionOrder {
    private final List<StoreCall> calls;

    /** The calls that first returned a new highest revision, by end time and by revision. */
    private final NavigableMap<Long, StoreCall> highestByEnd = new TreeMap<>();

    private final NavigableMap<Long, StoreCall> highestByRevision = new TreeMap<>();

    /** The lowest revision on which a call ran that began at this time or later. */
    private final NavigableMap<Long, Long> lowestByStart = new TreeMap<>();

    RevisionOrder(List<StoreCall> all) {
        calls =
                all.stream()
                        .filter(call -> call.isAcknowledged() && call.isLinearizable())
                        .sorted(Comparator.comparingLong(StoreCall::endNanos))
                        .toList();
        for (StoreCall call : calls) {
            if (highestByRevision.ceilingKey(call.revision()) == null) {
                highestByEnd.put(call.endNanos(), call);
                highestByRevision.put(call.revision(), call);
            }
            lowestByStart.merge(call.startNanos(), call.revisionBefore(), Math::min);
        }
        long lowest = Long.MAX_VALUE;
        for (var entry : lowestByStart.descendingMap().entrySet()) {
            lowest = Math.min(lowest, entry.getValue());
            entry.setValue(lowest);
        }
    }

    /** The calls that ran on an older revision than one that was returned before they began. */
    List<String> violations() {
        return calls.stream()
                .filter(call -> call.revisionBefore() < revisionMin(call.startNanos()))
                .map(call ->
                        "stale revision: %s began after %s"
                                .formatted(
                                        call,
                                        highestByEnd.lowerEntry(call.startNanos()).getValue()))
                .toList();
    }

    /** The store had at least this revision at that time. */
    long revisionMin(long nanos) {
        var before = highestByEnd.lowerEntry(nanos);
        return before == null ? 0 : before.getValue().revision();
    }

    /** The store had at most this revision at that time. */
    long revisionMax(long nanos) {
        var after = lowestByStart.higherEntry(nanos);
        return after == null ? Long.MAX_VALUE : after.getValue();
    }

    /** The revision existed at this time, so its cause began no later. */
    long committedByNanos(long revision) {
        var first = highestByRevision.ceilingEntry(revision);
        return first == null ? Long.MAX_VALUE : first.getValue().endNanos();
    }
}
