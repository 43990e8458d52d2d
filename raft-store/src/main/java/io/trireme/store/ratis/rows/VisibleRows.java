package io.trireme.store.ratis.rows;

import io.trireme.store.core.PendingRows;

import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * Writes to one open database, and keeps the snapshot that readers see: the one after the last
 * write, or the one before an entry that is being written in parts.
 */
final class VisibleRows implements AutoCloseable {
    private static final int RESERVED_BYTES_MAX = 16 << 20;

    private final RocksDB db;
    private final WriteOptions writeOptions = new WriteOptions().setDisableWAL(true);
    private final RowCache cache = new RowCache();
    private volatile ReadSnapshot visible;
    private boolean frozen;

    VisibleRows(RocksDB db) {
        this.db = db;
        this.visible = new ReadSnapshot(db, cache);
    }

    /** Returns the snapshot for readers, without waiting for a write. The caller releases it. */
    ReadSnapshot retain() {
        while (true) {
            ReadSnapshot snapshot = visible;
            if (snapshot.tryRetain()) {
                return snapshot;
            }
        }
    }

    /** Returns a snapshot with all writes, also while frozen. The caller releases it. */
    synchronized ReadSnapshot newest() {
        return new ReadSnapshot(db, cache);
    }

    synchronized void write(PendingRows pending) throws RocksDBException {
        // Reserve the room, or the batch copies its large values each time it grows.
        try (var batch =
                new WriteBatch(Math.clamp(pending.changedBytes(), 0, RESERVED_BYTES_MAX))) {
            for (var change : pending.changes().entrySet()) {
                byte[] row = change.getKey().array();
                if (change.getValue().isPresent()) {
                    batch.put(row, change.getValue().get().array());
                } else {
                    batch.delete(row);
                }
            }
            db.write(writeOptions, batch);
        }
        cache.written(pending.changes());
        if (!frozen) {
            publish();
        }
    }

    /** Hides later writes from readers until {@link #unfreeze}. */
    synchronized void freeze() {
        frozen = true;
    }

    synchronized void unfreeze() {
        frozen = false;
        publish();
    }

    private void publish() {
        ReadSnapshot previous = visible;
        visible = newest();
        previous.release();
    }

    /** Nothing may be called during or after this. The database stays open. */
    @Override
    public void close() {
        visible.release();
        writeOptions.close();
    }
}
