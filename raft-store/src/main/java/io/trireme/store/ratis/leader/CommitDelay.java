package io.trireme.store.ratis.leader;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.function.IntSupplier;

/**
 * Lets the next group wait a moment for those who were just answered. Busy writers come back at
 * once, and without it they find that the others, who waited already, have gone: two halves take
 * turns from then on, each with an entry of its own whose cost all could share. PostgreSQL's {@code
 * commit_delay} does the same for a time that is set; here it follows from how long an entry takes,
 * and ends when all are back.
 */
final class CommitDelay {
    /** An entry that took seconds says nothing about the next. */
    private static final long NANOS_MAX = MILLISECONDS.toNanos(100);

    /** Busy cores need time for each writer, so the maximum applies only from this many on. */
    private static final int MANY_WRITES = 50;

    private static final int FEW_WRITES = 10;

    /** Each write after the first adds an eighth of the last round's duration. */
    private static final int PARTS = 8;

    private static final int ROUNDS_MAX = 2;

    private final Condition allBack;
    private final IntSupplier waiting;
    private final long nanosMax;
    private int expected = Integer.MAX_VALUE;

    /**
     * @param lock guards those who wait, and is held in each call here
     * @param waiting how many they are
     */
    CommitDelay(Lock lock, IntSupplier waiting) {
        this(lock, waiting, NANOS_MAX);
    }

    CommitDelay(Lock lock, IntSupplier waiting, long nanosMax) {
        this.allBack = lock.newCondition();
        this.waiting = waiting;
        this.nanosMax = nanosMax;
    }

    /**
     * How many of a group's proposals are likely to be followed by another at once. Beside large
     * batches, a small one is not: it usually renews a Lease.
     *
     * @param writes of each proposal
     */
    static int expectedBack(int... writes) {
        int batches = 0;
        for (int count : writes) {
            batches += count >= FEW_WRITES ? 1 : 0;
        }
        return batches > 0 ? batches : writes.length;
    }

    /** To be called when another waits. */
    void joined() {
        if (waiting.getAsInt() >= expected) {
            allBack.signal();
        }
    }

    /**
     * Waits until as many more wait as were answered, or the time is over. One thread at a time may
     * do so.
     *
     * @param answered how many proposals are expected back
     * @param writes how many writes the last group held; a single write is not waited for
     * @param tookNanos how long it took
     */
    void await(int answered, int writes, long tookNanos) {
        if (writes < 2) {
            return;
        }
        expected = waiting.getAsInt() + answered;
        try {
            long left = limitNanos(writes, tookNanos);
            while (waiting.getAsInt() < expected && left > 0) {
                left = allBack.awaitNanos(left);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // The next group goes at once.
        } finally {
            expected = Integer.MAX_VALUE;
        }
    }

    /**
     * A few writers wait little. Many gain more from sharing an entry than they lose by waiting.
     */
    long limitNanos(int writes, long tookNanos) {
        return Math.min(
                tookNanos / PARTS * Math.min(writes - 1, ROUNDS_MAX * PARTS),
                nanosMax / MANY_WRITES * Math.clamp(writes, FEW_WRITES, MANY_WRITES));
    }
}
