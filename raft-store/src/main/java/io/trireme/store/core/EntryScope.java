package io.trireme.store.core;

/**
 * What all steps of one entry of the log share.
 *
 * @param cutIfFull to be called after each key that was changed: writes a part of the entry where
 *     the changes would take too much memory. No cursor over the rows may be open then
 */
record EntryScope(
        PendingRows rows, HeldEvents events, EntryResponseBudget answers, Runnable cutIfFull) {
    /** For a transaction that changes nothing and is no entry of the log. */
    static EntryScope reading(RowView rows, EntryResponseBudget answers) {
        return new EntryScope(new PendingRows(rows), new HeldEvents(0), answers, () -> {});
    }
}
