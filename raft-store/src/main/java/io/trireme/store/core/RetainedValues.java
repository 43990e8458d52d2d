package io.trireme.store.core;

import io.trireme.store.Bytes;
import io.trireme.store.Revision;
import io.trireme.store.TransactionOutcome;
import io.trireme.store.TransactionOutcome.OperationResult;

import java.util.List;
import java.util.TreeMap;

/**
 * The values that transactions have read, which {@link Sessions} retain in their replies.
 * Compaction does not reach them, and the session of a stopped server can stay indefinitely.
 */
final class RetainedValues {
    private RetainedValues() {}

    /** Replaces each outcome up to a revision that has values with one that says "applied". */
    static void drop(PendingRows rows, Revision upTo) {
        var changed = new TreeMap<Bytes, Bytes>();
        try (RowCursor cursor = rows.scan(RowKeys.REPLIES, RowKeys.REPLIES.prefixEnd())) {
            while (cursor.next()) {
                if (EntryCodec.decodeReply(cursor.value()) instanceof EntryReply.Applied(var all)) {
                    List<CommandOutcome> kept = all.stream().map(one -> drop(one, upTo)).toList();
                    if (!kept.equals(all)) {
                        changed.put(cursor.row(), EntryCodec.encode(new EntryReply.Applied(kept)));
                    }
                }
            }
        }
        changed.forEach(rows::put);
    }

    private static CommandOutcome drop(CommandOutcome outcome, Revision upTo) {
        return outcome instanceof CommandOutcome.Committed(var committed)
                        && !committed.revision().isAfter(upTo)
                        && hasValues(committed)
                ? new CommandOutcome.Unanswered()
                : outcome;
    }

    private static boolean hasValues(TransactionOutcome outcome) {
        return outcome.results().stream()
                .anyMatch(result ->
                        switch (result) {
                            case OperationResult.Stored(var previous) -> previous.isPresent();
                            case OperationResult.Deleted(_, var previous) -> !previous.isEmpty();
                            case OperationResult.Got(var entries, _, _) -> !entries.isEmpty();
                            case OperationResult.Nested(var inner) -> hasValues(inner);
                        });
    }
}
