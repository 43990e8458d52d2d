package io.trireme.store.core;

import io.trireme.store.Bytes;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Rows with changes that are not written yet: reads see the changes over the base. The changes are
 * kept in row order, so that two members write, and hash, them alike.
 */
public final class PendingRows implements RowView {
    /** About what a row takes in memory beside its name and value. */
    private static final int ROW_OVERHEAD_BYTES = 128;

    private static final long FOUND_BYTES_MAX = 32L << 20;
    private static final int EMPTY_RANGES_MAX = 256;

    private RowView base;
    private TreeMap<Bytes, Optional<Bytes>> changes = new TreeMap<>();
    private long changedBytes;

    /**
     * What was looked for in the base; a step of a transaction looks for the same row again. It is
     * forgotten when it takes {@value #FOUND_BYTES_MAX} bytes.
     */
    private final HashMap<Bytes, Optional<Bytes>> found = new HashMap<>();

    private long foundBytes;

    /**
     * Ranges without rows in the base. Every create of an entry compares its namespace's quotas,
     * and most namespaces have none.
     */
    private final Set<Range> emptyInBase = new HashSet<>();

    private record Range(Bytes from, Bytes to) {}

    /** Does not own the base: who opened it closes it. */
    public PendingRows(RowView base) {
        this.base = base;
    }

    public void put(Bytes row, Bytes value) {
        change(row, Optional.of(value));
    }

    public void delete(Bytes row) {
        change(row, Optional.empty());
    }

    private void change(Bytes row, Optional<Bytes> value) {
        changedBytes += sizeBytes(row, value);
        changes.put(row, value);
    }

    private static long sizeBytes(Bytes row, Optional<Bytes> value) {
        return (long) ROW_OVERHEAD_BYTES + row.sizeBytes() + value.map(Bytes::sizeBytes).orElse(0);
    }

    /**
     * About what the changes take in memory, or more where a row was changed twice. The same
     * changes in the same order give the same number.
     */
    public long changedBytes() {
        return changedBytes;
    }

    /**
     * The changes were written: from now on there are none over the rows that hold them. Who has
     * {@link #changes} keeps them.
     */
    void rebase(RowView written) {
        base = written;
        changes = new TreeMap<>();
        changedBytes = 0;
        found.clear();
        foundBytes = 0;
        emptyInBase.clear();
    }

    /** Row to new value, or to nothing where the row is deleted. */
    public SortedMap<Bytes, Optional<Bytes>> changes() {
        return changes;
    }

    @Override
    public Optional<Bytes> find(Bytes row) {
        Optional<Bytes> change = changes.get(row);
        return change != null ? change : findBefore(row);
    }

    /** The row as it is without the changes. */
    Optional<Bytes> findBefore(Bytes row) {
        Optional<Bytes> known = found.get(row);
        return known != null ? known : remember(row, base.find(row));
    }

    private Optional<Bytes> remember(Bytes row, Optional<Bytes> value) {
        long size = sizeBytes(row, value);
        if (foundBytes + size > FOUND_BYTES_MAX) {
            found.clear();
            foundBytes = 0;
        }
        found.put(row, value);
        foundBytes += size;
        return value;
    }

    @Override
    public RowCursor scan(Bytes from, Bytes to) {
        var range = new Range(from, to);
        if (emptyInBase.contains(range)) {
            return new MergedCursor(RowCursor.EMPTY, changes.subMap(from, to));
        }
        var cursor = new MergedCursor(base.scan(from, to), changes.subMap(from, to));
        if (!cursor.baseReady && emptyInBase.size() < EMPTY_RANGES_MAX) {
            emptyInBase.add(range);
        }
        return cursor;
    }

    @Override
    public void close() {}

    /** Both sides in row order; at an equal row the change hides the base. */
    private static final class MergedCursor implements RowCursor {
        private final RowCursor base;
        private final Iterator<Map.Entry<Bytes, Optional<Bytes>>> changes;
        private boolean baseReady;
        private Map.Entry<Bytes, Optional<Bytes>> change;
        private Bytes row;
        private Bytes value;

        MergedCursor(RowCursor base, SortedMap<Bytes, Optional<Bytes>> changes) {
            this.base = base;
            this.changes = changes.entrySet().iterator();
            this.baseReady = base.next();
            stepChange();
        }

        @Override
        public boolean next() {
            while (baseReady || change != null) {
                int order = order();
                if (order < 0) {
                    row = base.row();
                    value = base.value();
                    baseReady = base.next();
                    return true;
                }
                Map.Entry<Bytes, Optional<Bytes>> taken = change;
                stepChange();
                if (order == 0) {
                    baseReady = base.next();
                }
                if (taken.getValue().isPresent()) {
                    row = taken.getKey();
                    value = taken.getValue().get();
                    return true;
                }
            }
            return false;
        }

        private int order() {
            if (!baseReady) {
                return 1;
            }
            return change == null ? -1 : base.row().compareTo(change.getKey());
        }

        private void stepChange() {
            change = changes.hasNext() ? changes.next() : null;
        }

        @Override
        public Bytes row() {
            return row;
        }

        @Override
        public Bytes value() {
            return value;
        }

        @Override
        public void close() {
            base.close();
        }
    }
}
