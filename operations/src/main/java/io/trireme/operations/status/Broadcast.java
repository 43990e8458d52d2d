package io.trireme.operations.status;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Wakes all threads that wait for a change. A counter lets none of them miss one. */
final class Broadcast {
    private long count;

    synchronized long count() {
        return count;
    }

    synchronized void signal() {
        count++;
        notifyAll();
    }

    /** Waits for a signal after {@code seen}, and returns false if none came within the limit. */
    synchronized boolean await(long seen, Duration limit) throws InterruptedException {
        long deadline = System.nanoTime() + limit.toNanos();
        while (count == seen && deadline - System.nanoTime() > 0) {
            TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
        }
        return count != seen;
    }
}
