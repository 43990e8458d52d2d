package io.trireme.store.ratis.rows;

import io.trireme.store.Bytes;
import io.trireme.store.core.RowCursor;

import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;

import java.util.Arrays;

/** A walk over the rows of a moment, which must be held for as long. */
final class RocksCursor implements RowCursor {
    private final Slice upper;
    private final ReadOptions readOptions;
    private final RocksIterator iterator;
    private final Bytes from;
    private boolean started;

    RocksCursor(ReadSnapshot.Moment moment, Bytes from, Bytes to) {
        this.from = from;
        this.upper = new Slice(to.array());
        this.readOptions =
                new ReadOptions().setSnapshot(moment.snapshot()).setIterateUpperBound(upper);
        this.iterator = moment.source().newIterator(readOptions);
    }

    @Override
    public boolean next() {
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
