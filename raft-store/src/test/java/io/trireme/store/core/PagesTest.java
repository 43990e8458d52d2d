package io.trireme.store.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.store.Bytes;
import io.trireme.store.KeyRange;
import io.trireme.store.KeyValue;
import io.trireme.store.RangeOptions.Detail;
import io.trireme.store.RangeOutcome;
import io.trireme.store.RangeRequest;
import io.trireme.store.Revision;
import io.trireme.store.Transaction;
import io.trireme.store.memory.InMemoryRows;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** What a page of a long list costs: the steps over rows, and the values that are copied. */
class PagesTest {
    private static final RangeRequest ALL =
            RangeRequest.of(new KeyRange(Bytes.EMPTY, Bytes.EMPTY)).withLimit(3);
    private static final int KEYS = 100;

    /** Every key was written once by then, and once more since. */
    private static final Revision HALF = new Revision(1 + KEYS);

    private final InMemoryRows rows = new InMemoryRows();
    private int steps;
    private int values;

    @BeforeEach
    void writeEveryKeyTwice() {
        for (int i = 0; i < 2 * KEYS; i++) {
            var put = Transaction.put(Bytes.utf8("%03d".formatted(i % KEYS)), Bytes.utf8("v" + i));
            var entry = new Entry(new UUID(1, 1), i + 1, List.of(new Command.Commit(put)));
            StateTransition.Result result;
            try (RowView view = rows.view()) {
                result = StateTransition.apply(entry, view);
            }
            rows.write(result.changes());
        }
    }

    @Test
    void anUncountedPageEndsBehindItsLimit() {
        RangeOutcome.Found page = read(ALL.uncounted());
        assertEquals(List.of("000", "001", "002"), keys(page));
        assertTrue(page.more());
        assertEquals(4, steps);
        assertEquals(3, values);
    }

    @Test
    void aPageEndsWithTheEntryThatReachesItsSizeInBytes() {
        long entryBytes = read(ALL).entries().getFirst().sizeBytes();
        var request = ALL.withLimit(0).withPageBytes(entryBytes + 1);
        steps = 0;
        RangeOutcome.Found page = read(request.uncounted());
        assertEquals(List.of("000", "001"), keys(page));
        assertTrue(page.more());
        assertEquals(3, steps);
        assertEquals(KEYS, read(request).count());
        assertEquals(List.of("000"), keys(read(request.at(HALF).withPageBytes(1))));
    }

    @Test
    void anUncountedPageOfThePastEndsBehindItsLimitToo() {
        RangeOutcome.Found page = read(ALL.at(HALF).uncounted());
        assertEquals(List.of("v0", "v1", "v2"), texts(page));
        assertTrue(page.more());
        // Each key has two versions.
        assertEquals(2 * 4, steps);
        assertEquals(3, values);
    }

    @Test
    void theCountOfThePastReadsNoValues() {
        assertEquals(KEYS, read(ALL.at(HALF)).count());
        assertEquals(3, values);
        assertEquals(KEYS, read(ALL.at(HALF).counting().uncounted()).count());
        assertEquals(3, values);
    }

    @Test
    void keysAloneReadNoValues() {
        var request =
                new RangeRequest(ALL.range(), ALL.options().with(Detail.KEYS), ALL.consistency());
        assertEquals(List.of("000", "001", "002"), keys(read(request)));
        assertEquals(List.of("000", "001", "002"), keys(read(request.at(HALF))));
        assertEquals(0, values);
    }

    private RangeOutcome.Found read(RangeRequest request) {
        try (RowView view = rows.view()) {
            return (RangeOutcome.Found) new StateReader(new Watched(view)).range(request);
        }
    }

    private static List<String> keys(RangeOutcome.Found page) {
        return page.entries().stream().map(KeyValue::key).map(Bytes::toUtf8).toList();
    }

    private static List<String> texts(RangeOutcome.Found page) {
        return page.entries().stream().map(KeyValue::value).map(Bytes::toUtf8).toList();
    }

    private final class Watched implements RowView {
        private final RowView rows;

        Watched(RowView rows) {
            this.rows = rows;
        }

        @Override
        public Optional<Bytes> find(Bytes row) {
            return rows.find(row);
        }

        @Override
        public RowCursor scan(Bytes from, Bytes to) {
            return new WatchedCursor(rows.scan(from, to));
        }

        @Override
        public void close() {}
    }

    private final class WatchedCursor implements RowCursor {
        private final RowCursor rows;

        WatchedCursor(RowCursor rows) {
            this.rows = rows;
        }

        @Override
        public boolean next() {
            steps++;
            return rows.next();
        }

        @Override
        public Bytes row() {
            return rows.row();
        }

        @Override
        public Bytes value() {
            values++;
            return rows.value();
        }

        @Override
        public Bytes valueStart(int bytesMax) {
            return rows.valueStart(bytesMax);
        }

        @Override
        public void close() {
            rows.close();
        }
    }
}
