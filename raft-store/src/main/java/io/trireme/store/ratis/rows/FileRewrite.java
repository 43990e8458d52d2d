package io.trireme.store.ratis.rows;

import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

/** Full compactions of RocksDB, which yield to a thread that must close the database. */
final class FileRewrite {
    private static final Duration POLL = Duration.ofMillis(10);

    // Guarded by this.
    private final Set<CompactRangeOptions> running = new HashSet<>();
    private int suspensions;

    /** Returns false if it was cancelled. */
    boolean run(RocksDB db) throws RocksDBException, InterruptedException {
        // A compaction keeps the rows that an open snapshot can see.
        long sequence = db.getLatestSequenceNumber();
        while (hasSnapshotBefore(db, sequence)) {
            if (isSuspended()) {
                return false;
            }
            Thread.sleep(POLL);
        }
        try (var options = new CompactRangeOptions()) {
            options.setBottommostLevelCompaction(BottommostLevelCompaction.kForce)
                    .setExclusiveManualCompaction(false);
            register(options);
            try {
                db.compactRange(db.getDefaultColumnFamily(), null, null, options);
            } catch (RocksDBException e) {
                if (!options.canceled()) {
                    throw e;
                }
            } finally {
                unregister(options);
            }
            return !options.canceled();
        }
    }

    private static boolean hasSnapshotBefore(RocksDB db, long sequence) throws RocksDBException {
        // Zero if there is none.
        long oldest = db.getLongProperty("rocksdb.oldest-snapshot-sequence");
        return oldest != 0 && oldest < sequence;
    }

    private synchronized void register(CompactRangeOptions options) {
        options.setCanceled(suspensions > 0);
        running.add(options);
    }

    private synchronized void unregister(CompactRangeOptions options) {
        running.remove(options);
    }

    private synchronized boolean isSuspended() {
        return suspensions > 0;
    }

    /** Cancels the running compactions, and new ones until {@link #allow}. */
    synchronized void suspend() {
        suspensions++;
        running.forEach(options -> options.setCanceled(true));
    }

    synchronized void allow() {
        suspensions--;
    }
}
