package io.trireme.store.core;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.store.Bytes;
import io.trireme.store.memory.MapRows;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

final class PendingRowsTest {
    private final TreeMap<Bytes, Bytes> stored = new TreeMap<>();
    private int baseScans;

    private final RowView base =
            new RowView() {
                @Override
                public Optional<Bytes> find(Bytes row) {
                    return Optional.ofNullable(stored.get(row));
                }

                @Override
                public RowCursor scan(Bytes from, Bytes to) {
                    baseScans++;
                    return MapRows.scan(stored, from, to);
                }

                @Override
                public void close() {}
            };

    private final PendingRows rows = new PendingRows(base);

    private List<String> scan(String from, String to) {
        var found = new ArrayList<String>();
        try (var cursor = rows.scan(Bytes.utf8(from), Bytes.utf8(to))) {
            while (cursor.next()) {
                found.add(cursor.row().toUtf8());
            }
        }
        return found;
    }

    @Test
    void anEmptyRangeIsReadOnceAndStillShowsLaterChanges() {
        assertEquals(List.of(), scan("a", "c"));
        rows.put(Bytes.utf8("b"), Bytes.EMPTY);

        assertEquals(List.of("b"), scan("a", "c"));
        assertEquals(1, baseScans);
    }

    @Test
    void aRangeIsReadAgainAfterAPartWasWritten() {
        assertEquals(List.of(), scan("a", "c"));
        rows.put(Bytes.utf8("b"), Bytes.EMPTY);
        MapRows.write(stored, rows.changes());
        rows.rebase(base);

        assertEquals(List.of("b"), scan("a", "c"));
    }

    @Test
    void aRangeThatOnlyChangesHaveEmptiedDoesNotHideALongerOne() {
        stored.put(Bytes.utf8("b"), Bytes.EMPTY);
        stored.put(Bytes.utf8("d"), Bytes.EMPTY);
        rows.delete(Bytes.utf8("b"));

        assertEquals(List.of(), scan("a", "c"));
        assertEquals(List.of("d"), scan("a", "e"));
    }
}
