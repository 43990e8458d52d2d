package io.trireme.store.ratis.rows;

import org.rocksdb.RocksDB;
import org.rocksdb.Snapshot;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/**
 * The moment of the rows that readers see: this one, or, while an entry is written in parts, the
 * one before it.
 */
final class ReadSnapshot {
    /** Taken alone while the moment is held or let go, so that nobody sees the first part. */
    private final ReentrantReadWriteLock lock = new ReentrantReadWriteLock();

    private Moment held;

    /** What the rows were at a moment, for all who read it; goes with the last of them. */
    static final class Moment {
        private final RocksDB source;
        private final Snapshot snapshot;
        private final AtomicInteger readers = new AtomicInteger(1);

        private Moment(RocksDB source) {
            this.source = source;
            this.snapshot = source.getSnapshot();
        }

        RocksDB source() {
            return source;
        }

        Snapshot snapshot() {
            return snapshot;
        }

        private Moment share() {
            readers.incrementAndGet();
            return this;
        }

        /** To be called once by each reader. */
        void release() {
            if (readers.decrementAndGet() == 0) {
                source.releaseSnapshot(snapshot);
            }
        }
    }

    /** The moment to read; the caller releases it. */
    Moment get(RocksDB source) {
        lock.readLock().lock();
        try {
            return held == null ? new Moment(source) : held.share();
        } finally {
            lock.readLock().unlock();
        }
    }

    /** This moment, whatever others see; the caller releases it. */
    static Moment newest(RocksDB source) {
        return new Moment(source);
    }

    /** From now on all see the rows as they are now. */
    void hold(RocksDB source) {
        lock.writeLock().lock();
        try {
            held = new Moment(source);
        } finally {
            lock.writeLock().unlock();
        }
    }

    /** From now on all see what is there; may be called when nothing is held. */
    void letGo() {
        lock.writeLock().lock();
        try {
            if (held != null) {
                held.release();
                held = null;
            }
        } finally {
            lock.writeLock().unlock();
        }
    }
}
