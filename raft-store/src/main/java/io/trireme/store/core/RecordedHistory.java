package io.trireme.store.core;

import io.trireme.store.HistoryPoint;
import io.trireme.store.StoreHistory;

import java.util.List;
import java.util.function.Function;

/** The history that a member's rows record. */
public record RecordedHistory(Reader rows) implements StoreHistory {
    /** Access to one consistent view of the rows. */
    public interface Reader {
        <T> T read(Function<RowView, T> query);
    }

    @Override
    public HistoryPoint current() {
        return rows.read(HistoryMarks::current);
    }

    @Override
    public HistoryPoint.Match match(HistoryPoint point) {
        return rows.read(view -> HistoryMarks.match(view, point));
    }

    @Override
    public List<String> ancestors() {
        return rows.read(Ancestors::read);
    }
}
