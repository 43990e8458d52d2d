package io.trireme.store.ratis.rows;

import io.trireme.store.Bytes;
import io.trireme.store.core.RowCursor;

import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Snapshot;

import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/** A RocksDB snapshot that readers share. The last {@link #release} frees it. */
final class ReadSnapshot {
    private final RocksDB db;
    private final RowCache cache;
    private final long version;
    private final Snapshot snapshot;
    private final ReadOptions readOptions;
    private final AtomicInteger references = new AtomicInteger(1);

    /** No write may be in progress, so that the cache's version is that of the snapshot. */
    ReadSnapshot(RocksDB db, RowCache cache) {
        this.db = db;
        this.cache = cache;
        this.version = cache.version();
        this.snapshot = db.getSnapshot();
        this.readOptions = new ReadOptions().setSnapshot(snapshot);
    }

    Optional<Bytes> find(Bytes row) {
        return cache.find(row, version, this::read);
    }

    private Optional<Bytes> read(Bytes row) {
        try {
            return Optional.ofNullable(db.get(readOptions, row.array())).map(Bytes::wrap);
        } catch (RocksDBException e) {
            throw RocksRows.fault("read", e);
        }
    }

    RowCursor scan(Bytes from, Bytes to) {
        return cache.isKnownEmpty(from, to, version)
                ? RowCursor.EMPTY
                : new RocksCursor(
                        db, snapshot, from, to, () -> cache.foundEmpty(from, to, version));
    }

    /** Adds a reference, unless the snapshot is already freed. */
    boolean tryRetain() {
        return references.getAndUpdate(count -> count == 0 ? 0 : count + 1) > 0;
    }

    void release() {
        if (references.decrementAndGet() == 0) {
            readOptions.close();
            db.releaseSnapshot(snapshot);
        }
    }
}
