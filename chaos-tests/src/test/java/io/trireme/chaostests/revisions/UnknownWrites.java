package io.trireme.chaostests.revisions;

import io.trireme.chaostests.revisions.StoreCall.Failure;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Assigns writes with an unknown outcome to revisions, each write to at most one.
 *
 * <p>A put has a unique value, but one delete may fit several revisions. The assignment is
 * therefore a bipartite matching, found with augmenting paths.
 */
final class UnknownWrites {
    private final List<StoreCall> writes;
    private final RevisionLog log;
    private final RevisionOrder order;
    private final Map<StoreCall, Long> assigned = new HashMap<>();

    UnknownWrites(List<StoreCall> calls, RevisionLog log, RevisionOrder order) {
        this.writes =
                calls.stream()
                        .filter(call ->
                                call.failedWith(Failure.UNKNOWN)
                                        && KeyModel.accepts(call.request()))
                        .toList();
        this.log = log;
        this.order = order;
    }

    /** Returns false if no write is left that can have created the revision. */
    boolean assign(long revision) {
        return assign(revision, new HashSet<>());
    }

    private boolean assign(long revision, Set<StoreCall> tried) {
        for (StoreCall write : writes) {
            if (fits(write, revision)
                    && tried.add(write)
                    && (!assigned.containsKey(write) || assign(assigned.get(write), tried))) {
                assigned.put(write, revision);
                return true;
            }
        }
        return false;
    }

    private boolean fits(StoreCall write, long revision) {
        return write.startNanos() <= order.committedByNanos(revision)
                && KeyModel.run(write.request(), log, revision - 1)
                        .changes()
                        .equals(log.changes(revision));
    }
}
