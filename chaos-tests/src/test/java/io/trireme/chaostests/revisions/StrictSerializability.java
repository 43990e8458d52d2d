package io.trireme.chaostests.revisions;

import com.google.protobuf.Message;

import io.etcd.jetcd.api.ResponseHeader;
import io.etcd.jetcd.api.TxnResponse;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** One check of a history. The package's comment explains the method. */
final class StrictSerializability {
    private final StoreHistory history;
    private final RevisionLog log = new RevisionLog();
    private final RevisionOrder order;
    private final CompactionHistory compactions;
    private final List<String> found = new ArrayList<>();

    /** The acknowledged call that created each revision. */
    private final Map<Long, StoreCall> writers = new HashMap<>();

    StrictSerializability(StoreHistory history) {
        this.history = history;
        this.order = new RevisionOrder(history.calls());
        this.compactions = new CompactionHistory(history.calls(), order);
    }

    List<String> check() {
        for (WatchHistory watch : history.watches()) {
            watch.changes().forEach(change -> log.add(watch.watcher(), change));
        }
        found.addAll(log.contradictions());
        history.watches().forEach(this::checkWatch);
        for (StoreCall call : history.calls()) {
            if (call.isAcknowledged() && KeyModel.accepts(call.request())) {
                checkResponse(call);
            }
        }
        var leases = LeaseHistory.of(history.calls(), log, order);
        checkCauses(leases);
        leases.values().forEach(lease -> found.addAll(lease.violations()));
        found.addAll(compactions.violations());
        found.addAll(order.violations());
        return found;
    }

    private void checkWatch(WatchHistory watch) {
        found.addAll(WatchPromises.violations(watch, log, history.end()));
        for (var event : watch.events()) {
            if (event instanceof WatchHistory.Compacted(long revision)
                    && !compactions.wasRequested(revision)) {
                found.add(
                        "history lost without a compaction: %s got %s"
                                .formatted(watch.watcher(), event));
            }
        }
        for (Change change : watch.changes()) {
            if (!hasRightPrevious(change)) {
                found.add(
                        "wrong previous value: %s got %s"
                                .formatted(watch.watcher(), StoreCall.text(change.event())));
            }
        }
    }

    private boolean hasRightPrevious(Change change) {
        var previous = log.find(change.key(), change.revision() - 1);
        // As in etcd, a compaction keeps the changes of its revision, but not the values before
        // them.
        return change.event().hasPrevKv()
                ? previous.equals(Optional.of(change.event().getPrevKv()))
                : previous.isEmpty() || compactions.wasRequested(change.revision());
    }

    private void checkResponse(StoreCall call) {
        var expected = KeyModel.run(call.request(), log, call.revisionBefore());
        if (!expected.response().equals(withoutHeaders(call.response()))) {
            found.add(
                    "wrong response: %s, expected %s"
                            .formatted(call, StoreCall.text(expected.response())));
        }
        if (!call.changedKeys()) {
            return;
        }
        var watched = log.changes(call.revision());
        if (!expected.changes().equals(watched)) {
            found.add(
                    "wrong changes: %s, but watchers got %s"
                            .formatted(call, StoreHistory.text(watched)));
        }
        var other = writers.put(call.revision(), call);
        if (other != null) {
            found.add("revision created twice: %s and %s".formatted(other, call));
        }
    }

    /** Finds writes that were applied twice, in part, after a refusal or without a request. */
    private void checkCauses(Map<Long, LeaseHistory> leases) {
        var unknown = new UnknownWrites(history.calls(), log, order);
        for (long revision : log.revisions(0, Long.MAX_VALUE)) {
            if (!writers.containsKey(revision)
                    && !endsLease(revision, leases)
                    && !unknown.assign(revision)) {
                found.add("revision without a cause: " + log.changes(revision));
            }
        }
    }

    private boolean endsLease(long revision, Map<Long, LeaseHistory> leases) {
        return log.find(log.keys(revision).first(), revision - 1)
                .map(entry -> leases.get(entry.getLease()))
                .filter(lease -> lease.explains(revision))
                .isPresent();
    }

    private static Message withoutHeaders(Message message) {
        var copy = message.newBuilderForType();
        message.getAllFields()
                .forEach((field, value) -> {
                    switch (value) {
                        case ResponseHeader _ -> {}
                        case Message part -> copy.setField(field, withoutHeaders(part));
                        case List<?> parts when message instanceof TxnResponse ->
                                parts.forEach(part ->
                                        copy.addRepeatedField(
                                                field, withoutHeaders((Message) part)));
                        default -> copy.setField(field, value);
                    }
                });
        return copy.build();
    }
}
