package io.trireme.store.ratis.rows;

import io.trireme.store.Bytes;
import io.trireme.store.core.RowCursor;

import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Snapshot;

import java.util.Arrays;

/** A walk over the rows of a moment, which must be held for as long. */
final class RocksCursor implements RowCursor {
    private final Slice upper;
    private final ReadOptions readOptions;
    private final RocksIterator iterator;
    private final Bytes from;
    private final Runnable onEmpty;
    private boolean started;

    /**
     * @param onEmpty runs if the range turns out to have no rows
     */
    RocksCursor(RocksDB db, Snapshot snapshot, Bytes from, Bytes to, Runnable onEmpty) {
        this.onEmpty = onEmpty;
        this.from = from;
        this.upper = new Slice(to.array());
        this.readOptions = new ReadOptions().setSnapshot(snapshot).setIterateUpperBound(upper);
        this.iterator = db.newIterator(readOptions);
    }

    @Override
    public boolean next() {
        boolean first = !started;
        if (started) {
            iterator.next();
        } else {
            iterator.seek(from.array());
            started = true;
        }
        if (iterator.isValid()) {
            return true;
        }
        try {
            iterator.status();
        } catch (RocksDBException e) {
            throw RocksRows.fault("scan", e);
        }
        if (first) {
            onEmpty.run();
        }
        return false;
    }

    @Override
    public Bytes row() {
        return Bytes.wrap(iterator.key());
    }

    @Override
    public Bytes value() {
        return Bytes.wrap(iterator.value());
    }

    @Override
    public Bytes valueStart(int bytesMax) {
        byte[] start = new byte[bytesMax];
        int whole = iterator.value(start);
        return Bytes.wrap(whole < bytesMax ? Arrays.copyOf(start, whole) : start);
    }

    @Override
    public void close() {
        iterator.close();
        readOptions.close();
        upper.close();
    }
}
