package io.trireme.chaostests.revisions;

import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.PutRequest;
import io.trireme.chaostests.revisions.StoreCall.Failure;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The life of one lease. It ends once, by a revocation or after its time to live, and its keys are
 * deleted in one revision. The workload uses a lease only after its grant, and never renews it.
 */
final class LeaseHistory {
    private final long id;
    private final List<StoreCall> calls;
    private final List<StoreCall> revocations;
    private final RevisionLog log;
    private final RevisionOrder order;

    /** The last revision that attached a key. */
    private final long lastUsed;

    private LeaseHistory(
            long id, List<StoreCall> calls, RevisionLog log, RevisionOrder order, long lastUsed) {
        this.id = id;
        this.calls = calls;
        this.revocations =
                calls.stream()
                        .filter(call ->
                                call.request() instanceof LeaseRevokeRequest
                                        && call.isAcknowledged())
                        .toList();
        this.log = log;
        this.order = order;
        this.lastUsed = lastUsed;
    }

    /** All leases by id. The calls without a lease are under 0, which never ends. */
    static Map<Long, LeaseHistory> of(List<StoreCall> calls, RevisionLog log, RevisionOrder order) {
        Map<Long, Long> lastUsed = new HashMap<>();
        log.changes()
                .forEach(change ->
                        lastUsed.put(change.event().getKv().getLease(), change.revision()));
        Map<Long, LeaseHistory> leases = new TreeMap<>();
        calls.stream()
                .collect(Collectors.groupingBy(LeaseHistory::leaseOf))
                .forEach((id, own) ->
                        leases.put(
                                id,
                                new LeaseHistory(
                                        id, own, log, order, lastUsed.getOrDefault(id, 0L))));
        return leases;
    }

    private static long leaseOf(StoreCall call) {
        return switch (call.request()) {
            case LeaseGrantRequest grant -> grant.getID();
            case LeaseRevokeRequest revoke -> revoke.getID();
            case PutRequest put -> put.getLease();
            default -> 0;
        };
    }

    /** Whether the end of this lease can have created a revision. */
    boolean explains(long revision) {
        var deletions =
                keysAt(revision - 1)
                        .map(key -> new Change(revision, key, Optional.empty()))
                        .toList();
        return deletions.equals(log.changes(revision))
                && isUnusedFrom(revision)
                && mayHaveEndedBy(order.committedByNanos(revision))
                && revocations.stream().allMatch(call -> call.revision() == revision);
    }

    List<String> violations() {
        var found = new ArrayList<String>();
        if (revocations.size() > 1) {
            found.add("lease revoked twice: " + revocations);
        }
        for (StoreCall call : revocations) {
            if (!isUnusedFrom(call.revision())) {
                found.add("key outlives its lease: " + call);
            }
        }
        for (StoreCall call : calls) {
            if (!call.failedWith(Failure.LEASE_NOT_FOUND)) {
                continue;
            }
            if (!mayHaveEndedBy(call.endNanos())) {
                found.add("lease lost: " + call);
            } else if (!isUnusedFrom(order.revisionMax(call.endNanos()))) {
                found.add("key outlives its lease: " + call);
            }
        }
        return found;
    }

    private boolean mayHaveEndedBy(long nanos) {
        // An acknowledged revocation found the lease, so nothing else ended it.
        return (revocations.isEmpty() ? calls : revocations)
                .stream().filter(StoreCall::mayBeApplied).anyMatch(call -> mayEndBy(call, nanos));
    }

    private static boolean mayEndBy(StoreCall call, long nanos) {
        return switch (call.request()) {
            case LeaseGrantRequest grant ->
                    call.startNanos() + TimeUnit.SECONDS.toNanos(grant.getTTL()) <= nanos;
            case LeaseRevokeRequest _ -> call.startNanos() <= nanos;
            default -> false;
        };
    }

    private boolean isUnusedFrom(long revision) {
        return lastUsed < revision && keysAt(revision).findAny().isEmpty();
    }

    private Stream<String> keysAt(long revision) {
        return log.stateAt(revision).values().stream()
                .filter(entry -> entry.getLease() == id)
                .map(entry -> entry.getKey().toStringUtf8());
    }
}
