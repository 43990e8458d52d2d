package io.trireme.store.core;

import io.trireme.store.AnswerSpace;
import io.trireme.store.Bytes;
import io.trireme.store.KeyRange;
import io.trireme.store.KeyValue;
import io.trireme.store.RangeOptions;
import io.trireme.store.RangeOutcome;
import io.trireme.store.RangeRequest;
import io.trireme.store.Revision;
import io.trireme.store.Transaction;
import io.trireme.store.TransactionOutcome;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Reads keys from rows, now or at a revision. */
public final class StateReader {
    private final RowView rows;
    private final long answerBytesMax;
    private final AnswerSpace space;

    public StateReader(RowView rows) {
        this(rows, Long.MAX_VALUE);
    }

    /**
     * @param answerBytesMax of keys and values together; a read that finds more fails with {@link
     *     io.trireme.store.StoreException.AnswerTooLarge}
     */
    public StateReader(RowView rows, long answerBytesMax) {
        this(rows, answerBytesMax, AnswerSpace.ENDLESS);
    }

    /**
     * @param answerBytesMax as above
     * @param space is asked for what each answer takes
     */
    public StateReader(RowView rows, long answerBytesMax, AnswerSpace space) {
        this.rows = rows;
        this.answerBytesMax = answerBytesMax;
        this.space = space;
    }

    /** Answers a request from these rows, whatever its consistency. */
    public RangeOutcome range(RangeRequest request) {
        StateHead head = StateHead.read(rows);
        Revision revision = request.options().revision();
        if (revision.isAfter(head.revision())) {
            return new RangeOutcome.Future(head.revision());
        }
        boolean present = revision.equals(Revision.ZERO) || revision.equals(head.revision());
        if (!present && revision.compareTo(head.floor()) < 0) {
            return new RangeOutcome.Compacted(head.floor());
        }
        var options = request.options().at(present ? Revision.ZERO : revision);
        Found found =
                read(
                        request.range(),
                        new Selection(
                                options,
                                request.counted(),
                                request.pageBytes(),
                                answerBytesMax,
                                space));
        return new RangeOutcome.Found(
                found.entries(),
                found.more(),
                found.count(),
                present ? head.revision() : revision,
                head.revision());
    }

    /**
     * Answers a transaction as an entry would that held it alone.
     *
     * @param transaction one that only reads
     */
    public TransactionOutcome read(Transaction transaction) {
        Invariant.check(transaction.readsOnly(), "a transaction that is read writes nothing");
        var step =
                new TransactionStep(
                        EntryScope.reading(rows, new EntryResponseBudget(answerBytesMax, space)),
                        StateHead.read(rows));
        return switch (step.apply(transaction)) {
            case CommandOutcome.Committed(var outcome) -> outcome;
            case CommandOutcome _ ->
                    throw new Invariant.BrokenInvariantException(
                            "a single read has the whole response budget");
        };
    }

    /** What was answered to an entry, while it may be asked for again. */
    public Optional<EntryReply> reply(Entry entry) {
        return rows.find(RowKeys.reply(entry.client(), entry.sequence()))
                .map(EntryCodec::decodeReply);
    }

    /** Reads without a look at the head; the revision must be zero or one that is kept. */
    Found read(KeyRange range, RangeOptions options) {
        return read(range, new Selection(options, true, 0, answerBytesMax, space));
    }

    record Found(List<KeyValue> entries, boolean more, long count) {}

    private Found read(KeyRange range, Selection taken) {
        if (range.isEmpty()) {
            return taken.found();
        }
        try (EntryCursor cursor = EntryCursor.open(rows, range, taken.revision())) {
            while (!taken.isComplete() && cursor.next()) {
                if (taken.wantsEntry()) {
                    taken.add(taken.needsValue() ? cursor.entry() : cursor.entryWithoutValue());
                } else {
                    taken.skip();
                }
            }
        }
        return taken.found();
    }

    /** Every live key, in key order. */
    public void forEachLive(Consumer<KeyValue> action) {
        forEachAt(Revision.ZERO, action);
    }

    /** Every entry of a revision that is kept, or, for zero, of the present, in key order. */
    void forEachAt(Revision revision, Consumer<KeyValue> action) {
        var all = new KeyRange(Bytes.EMPTY, Bytes.EMPTY);
        try (EntryCursor cursor = EntryCursor.open(rows, all, revision)) {
            while (cursor.next()) {
                action.accept(cursor.entry());
            }
        }
    }

    /**
     * Whether all live keys of a range fit.
     *
     * @param ofNone what is said where there is no key
     */
    boolean all(KeyRange range, boolean ofNone, Predicate<KeyValue> fits) {
        if (range.isEmpty()) {
            return ofNone;
        }
        boolean none = true;
        try (EntryCursor cursor = EntryCursor.open(rows, range, Revision.ZERO)) {
            while (cursor.next()) {
                none = false;
                if (!fits.test(cursor.entry())) {
                    return false;
                }
            }
        }
        return !none || ofNone;
    }
}
