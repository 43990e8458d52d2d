package io.trireme.store.core;

import io.trireme.store.Bytes;
import io.trireme.store.KeyRange;
import io.trireme.store.KeyValue;
import io.trireme.store.LeaseId;
import io.trireme.store.Operation;
import io.trireme.store.PutOptions;
import io.trireme.store.RangeOptions;
import io.trireme.store.Revision;
import io.trireme.store.StoreException;
import io.trireme.store.Transaction;
import io.trireme.store.TransactionOutcome;
import io.trireme.store.TransactionOutcome.OperationResult;
import io.trireme.store.TransactionOutcome.Refusal;
import io.trireme.store.WatchEvent;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** One transaction on the pending rows, or the end of a lease; one object for each. */
final class TransactionStep {
    private static final OperationResult STORED = new OperationResult.Stored();

    private final EntryScope entry;
    private final PendingRows rows;
    private final LeaseRows leases;
    private final Revision before;
    private final Revision floor;
    private final Revision own;
    private final boolean full;

    /**
     * Whether what is deleted leaves no history. In a full store that would be given up at once
     * (docs/decisions/write-path.md), and until then take its space twice.
     */
    private boolean forgets;

    private int position;

    /** Whether something that was asked for found no room, so that there is no whole answer. */
    private boolean answerLost;

    /**
     * @param head the state's head before the transaction, which the rows may not hold yet
     */
    TransactionStep(EntryScope entry, StateHead head) {
        this.entry = entry;
        this.rows = entry.rows();
        this.leases = new LeaseRows(rows);
        this.before = head.revision();
        this.floor = head.floor();
        this.own = before.next();
        this.full = head.alarms() > 0;
    }

    CommandOutcome apply(Transaction transaction) {
        // All compares come before all changes, those of nested transactions too.
        TransactionPlan plan = new ComparedState(rows).plan(transaction);
        Optional<Refusal> refusal = refusal(plan);
        if (refusal.isPresent()) {
            return refused(plan, refusal);
        }
        OptionalLong asked = ResponseSize.of(plan, rows, entry.answers());
        if (asked.isEmpty()) {
            return refused(plan, Optional.of(Refusal.TOO_LARGE));
        }
        if (asked.getAsLong() > entry.answers().bytesLeft()) {
            return new CommandOutcome.Crowded();
        }
        // No other step may still want to read the past.
        forgets =
                full
                        && plan.operations().size() == 1
                        && plan.operations().getFirst() instanceof Operation.Delete;
        List<OperationResult> results = run(plan);
        return answerLost
                ? new CommandOutcome.Unanswered()
                : new CommandOutcome.Committed(
                        new TransactionOutcome(plan.succeeded(), results, revision()));
    }

    private CommandOutcome refused(TransactionPlan plan, Optional<Refusal> refusal) {
        return new CommandOutcome.Committed(
                new TransactionOutcome(plan.succeeded(), List.of(), before, refusal));
    }

    /** Deletes the keys that go with a lease, as its end does. */
    void deleteKeysOf(LeaseId lease) {
        forgets = full;
        Bytes prefix = RowKeys.leased(lease, Bytes.EMPTY);
        RowPages.forEach(
                rows, prefix, prefix.prefixEnd(), row -> delete(RowKeys.leasedKey(row), false));
    }

    /** The head after what was done. */
    StateHead after(StateHead head) {
        StateHead after = head.withRevision(revision());
        return forgets && position > 0 ? after.withFloor(own) : after;
    }

    private Revision revision() {
        return position > 0 ? own : before;
    }

    private List<OperationResult> run(TransactionPlan plan) {
        List<OperationResult> results = new ArrayList<>(plan.operations().size());
        int nested = 0;
        for (Operation operation : plan.operations()) {
            results.add(
                    switch (operation) {
                        case Operation.Put(var key, var value, var options) ->
                                put(key, value, options);
                        case Operation.Delete(var range, boolean previous) ->
                                delete(range, previous);
                        case Operation.Get(var range, var options) -> read(range, options);
                        case Operation.Nested _ -> {
                            TransactionPlan inner = plan.nested().get(nested++);
                            yield new OperationResult.Nested(
                                    new TransactionOutcome(
                                            inner.succeeded(), run(inner), revision()));
                        }
                    });
        }
        return results;
    }

    /** Whether a step of the plan cannot be done. Puts of one transaction never meet at a key. */
    private Optional<Refusal> refusal(TransactionPlan plan) {
        for (Operation operation : plan.operations()) {
            Optional<Refusal> refusal =
                    switch (operation) {
                        case Operation.Put(var key, _, var options) -> refusal(key, options);
                        case Operation.Get(_, var options) -> refusal(options.revision());
                        case Operation.Delete _, Operation.Nested _ -> Optional.empty();
                    };
            if (refusal.isPresent()) {
                return refusal;
            }
        }
        for (TransactionPlan inner : plan.nested()) {
            Optional<Refusal> refusal = refusal(inner);
            if (refusal.isPresent()) {
                return refusal;
            }
        }
        return Optional.empty();
    }

    private Optional<Refusal> refusal(Bytes key, PutOptions options) {
        if ((options.keepValue() || options.keepLease()) && live(key).isEmpty()) {
            return Optional.of(Refusal.KEY_NOT_FOUND);
        }
        if (!options.lease().equals(LeaseId.NONE) && !leases.exists(options.lease())) {
            return Optional.of(Refusal.LEASE_NOT_FOUND);
        }
        return Optional.empty();
    }

    private Optional<Refusal> refusal(Revision read) {
        if (read.isAfter(before)) {
            return Optional.of(Refusal.REVISION_FUTURE);
        }
        return read.equals(Revision.ZERO) || read.compareTo(floor) >= 0
                ? Optional.empty()
                : Optional.of(Refusal.REVISION_COMPACTED);
    }

    private Optional<Version> live(Bytes key) {
        return rows.find(RowKeys.live(key)).map(Version::decode);
    }

    private OperationResult put(Bytes key, Bytes newValue, PutOptions options) {
        Bytes row = RowKeys.live(key);
        Optional<Version> previous = rows.find(row).map(Version::decode);
        Revision created = previous.map(Version::created).orElse(own);
        long count = previous.map(Version::count).orElse(0L) + 1;
        LeaseId leaseBefore = previous.map(Version::lease).orElse(LeaseId.NONE);
        LeaseId lease = options.keepLease() ? leaseBefore : options.lease();
        Bytes value = options.keepValue() ? previous.orElseThrow().value() : newValue;
        var version = new Version(created, own, Revision.ZERO, count, lease, value);
        rows.put(row, version.encode());
        leases.move(key, leaseBefore, lease);
        Optional<KeyValue> old = previous.map(was -> was.of(key));
        record(new WatchEvent.Put(version.of(key), old), previous);
        return options.previous() ? new OperationResult.Stored(old.filter(this::answer)) : STORED;
    }

    private OperationResult delete(KeyRange range, boolean shown) {
        int first = position;
        List<KeyValue> previous = new ArrayList<>();
        if (!range.isEmpty()) {
            RowPages.forEach(
                    rows,
                    RowKeys.live(range.start()),
                    RowKeys.liveEnd(range),
                    row -> {
                        Optional<KeyValue> ended = delete(RowKeys.liveKey(row), shown);
                        ended.ifPresent(previous::add);
                    });
        }
        return new OperationResult.Deleted(position - first, previous);
    }

    /** Deletes a key; what it held, if that is to be shown and there is room for it. */
    private Optional<KeyValue> delete(Bytes key, boolean shown) {
        Version ended = live(key).orElseThrow();
        KeyValue old = ended.of(key);
        rows.delete(RowKeys.live(key));
        leases.move(key, ended.lease(), LeaseId.NONE);
        record(new WatchEvent.Delete(key, own, Optional.of(old)), Optional.of(ended));
        return Optional.of(old).filter(entry -> shown && answer(entry));
    }

    private OperationResult read(KeyRange range, RangeOptions options) {
        try {
            var found = new StateReader(rows, entry.answers().bytesMax()).read(range, options);
            return new OperationResult.Got(
                    found.entries().stream().filter(this::answer).toList(),
                    found.more(),
                    found.count());
        } catch (StoreException.AnswerTooLarge _) {
            // The transaction wrote itself what made it so large, or it would have been refused.
            answerLost = true;
            return new OperationResult.Got(List.of(), false, 0);
        }
    }

    /** Whether there is room for an entry in the answer. */
    private boolean answer(KeyValue shown) {
        answerLost |= !entry.answers().take(shown);
        return !answerLost;
    }

    /** Moves the version that ended into the history, and adds the event and its row. */
    private void record(WatchEvent event, Optional<Version> previous) {
        Bytes key = event.key();
        Revision ended = previous.map(Version::modified).orElse(Revision.ZERO);
        Invariant.check(ended.compareTo(own) < 0, "a transaction writes a key once only");
        boolean deleted = event instanceof WatchEvent.Delete;
        var change = new Change(key, deleted, Revision.ZERO, 0);
        if (previous.isPresent() && !forgets) {
            Bytes row = RowKeys.history(key, ended);
            Bytes version = previous.get().endedAt(own).encode();
            rows.put(row, version);
            change = new Change(key, deleted, ended, StateSpace.sizeBytes(row, version));
        }
        rows.put(RowKeys.event(own, position), change.encode());
        position++;
        entry.events().add(event);
        entry.cutIfFull().run();
    }
}
