package io.trireme.store.core;

import io.trireme.store.Bytes;
import io.trireme.store.KeyRange;
import io.trireme.store.KeyValue;
import io.trireme.store.Operation;
import io.trireme.store.RangeOptions;
import io.trireme.store.StoreException;

import java.util.OptionalLong;

/**
 * The size of a transaction's response, computed from the state before it, so that an oversized one
 * is rejected before it has any effect. Reads of its own writes are not included.
 */
final class ResponseSize {
    private final PendingRows rows;
    private final EntryResponseBudget room;
    private long bytes;

    private ResponseSize(PendingRows rows, EntryResponseBudget room) {
        this.rows = rows;
        this.room = room;
    }

    /**
     * Measures what a plan reads, ends or overwrites and shows.
     *
     * @param plan one of which every read can be done
     * @return nothing if it is more than the whole room
     */
    static OptionalLong of(TransactionPlan plan, PendingRows rows, EntryResponseBudget room) {
        var size = new ResponseSize(rows, room);
        try {
            size.add(plan);
            return OptionalLong.of(size.bytes);
        } catch (StoreException.AnswerTooLarge _) {
            return OptionalLong.empty();
        }
    }

    private void add(TransactionPlan plan) {
        for (Operation operation : plan.operations()) {
            switch (operation) {
                case Operation.Put(var key, _, var options) when options.previous() ->
                        add(KeyRange.single(key), RangeOptions.ALL);
                case Operation.Delete(var range, boolean previous) when previous ->
                        add(range, RangeOptions.ALL);
                case Operation.Get(var range, var options) -> add(range, options);
                case Operation.Put _, Operation.Delete _, Operation.Nested _ -> {}
            }
        }
        plan.nested().forEach(this::add);
    }

    private void add(KeyRange range, RangeOptions options) {
        Bytes key = range.start();
        // The usual case needs no walk, and the row is looked for again when the step is done.
        if (range.equals(KeyRange.single(key)) && options.equals(RangeOptions.ALL)) {
            rows.find(RowKeys.live(key))
                    .map(row -> Version.decode(row).of(key))
                    .ifPresent(entry -> {
                        room.space().take(entry.sizeBytes());
                        add(entry);
                    });
        } else if (options.detail() != RangeOptions.Detail.COUNT) {
            new StateReader(rows, room.bytesMax(), room.space())
                    .read(range, options)
                    .entries()
                    .forEach(this::add);
        }
    }

    private void add(KeyValue entry) {
        bytes += entry.sizeBytes();
        if (bytes > room.bytesMax()) {
            throw new StoreException.AnswerTooLarge(room.bytesMax());
        }
    }
}
