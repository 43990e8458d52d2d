package io.trireme.apiserver.audit;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * A queue of events that is bounded by bytes, with many producers and one consumer. The consumer is
 * woken when a batch begins and when it is full, not for each event.
 */
final class AuditQueue {
    private final Limits limits;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private final ArrayDeque<Entry> entries = new ArrayDeque<>();
    private long bytes;
    private boolean closed;

    /**
     * @param batchWait how long the consumer waits for a batch to fill
     */
    record Limits(long bytesMax, int batchSize, Duration batchWait) {
        long batchBytes() {
            return bytesMax / 8;
        }
    }

    private record Entry(AuditEvent event, long bytes) {}

    AuditQueue(Limits limits) {
        this.limits = limits;
    }

    /** Adds an event without waiting. Returns false if the queue is full or closed. */
    boolean offer(AuditEvent event) {
        var entry = new Entry(event, event.weight());
        lock.lock();
        try {
            if (closed || bytes + entry.bytes > limits.bytesMax) {
                return false;
            }
            entries.add(entry);
            bytes += entry.bytes;
            if (entries.size() == 1 || hasFullBatch()) {
                changed.signal();
            }
            return true;
        } finally {
            lock.unlock();
        }
    }

    /** Waits for the next batch. It is empty once the queue is closed and drained. */
    List<AuditEvent> take() throws InterruptedException {
        lock.lock();
        try {
            while (entries.isEmpty() && !closed) {
                changed.await();
            }
            long nanos = limits.batchWait.toNanos();
            while (nanos > 0 && !closed && !hasFullBatch()) {
                nanos = changed.awaitNanos(nanos);
            }
            var batch = new ArrayList<AuditEvent>();
            long before = bytes;
            while (!entries.isEmpty()
                    && batch.size() < limits.batchSize
                    && before - bytes < limits.batchBytes()) {
                var entry = entries.remove();
                bytes -= entry.bytes;
                batch.add(entry.event);
            }
            return batch;
        } finally {
            lock.unlock();
        }
    }

    private boolean hasFullBatch() {
        return entries.size() >= limits.batchSize || bytes >= limits.batchBytes();
    }

    int size() {
        lock.lock();
        try {
            return entries.size();
        } finally {
            lock.unlock();
        }
    }

    /** Rejects further events and releases the queued ones without delay. */
    void close() {
        lock.lock();
        try {
            closed = true;
            changed.signal();
        } finally {
            lock.unlock();
        }
    }
}
