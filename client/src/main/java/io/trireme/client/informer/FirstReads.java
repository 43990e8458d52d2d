package io.trireme.client.informer;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A limit on how many informers read their initial state at once. The informers of a process start
 * together, and these reads are expensive in a cold JVM. Without a limit they would delay
 * everything else in the process, including Lease renewals. An informer proceeds without a turn
 * only if no read has succeeded for a while, so unreadable kinds do not block the others for long,
 * and a slow machine keeps the limit.
 */
public final class FirstReads {
    private static final int COUNT_MAX = 3;
    private static final Duration STALL_MAX = Duration.ofSeconds(10);

    private final Semaphore turns = new Semaphore(COUNT_MAX, true);

    private final AtomicLong finished = new AtomicLong();
    private final Duration stallMax;

    public FirstReads() {
        this(STALL_MAX);
    }

    FirstReads(Duration stallMax) {
        this.stallMax = stallMax;
    }

    /** Waits for a turn, which lasts until it is closed. */
    Turn take() throws InterruptedException {
        long finishedBefore;
        do {
            finishedBefore = finished.get();
            if (turns.tryAcquire(stallMax.toMillis(), TimeUnit.MILLISECONDS)) {
                return new Turn(true);
            }
        } while (finished.get() != finishedBefore);
        return new Turn(false);
    }

    /** A turn, used by one thread. Closing it is idempotent. */
    final class Turn implements AutoCloseable {
        private boolean held;

        private Turn(boolean held) {
            this.held = held;
        }

        /** Ends the turn after a read that succeeded. */
        void finish() {
            finished.incrementAndGet();
            close();
        }

        @Override
        public void close() {
            if (held) {
                held = false;
                turns.release();
            }
        }
    }
}
