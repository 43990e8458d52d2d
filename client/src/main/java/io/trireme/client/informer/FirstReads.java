package io.trireme.client.informer;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * A limit on how many informers read their initial state at once. The informers of a process start
 * together, and these reads are expensive in a cold JVM. Without a limit they would delay
 * everything else in the process, including Lease renewals. After a timeout an informer proceeds
 * without a turn, so unreadable kinds do not block the others for long.
 */
public final class FirstReads {
    private static final int COUNT_MAX = 3;
    private static final Duration WAIT_MAX = Duration.ofSeconds(10);

    private final Semaphore turns = new Semaphore(COUNT_MAX, true);

    /** Waits for a turn, which lasts until it is closed. */
    Turn take() throws InterruptedException {
        return new Turn(turns.tryAcquire(WAIT_MAX.toMillis(), TimeUnit.MILLISECONDS));
    }

    /** A turn, used by one thread. Closing it is idempotent. */
    final class Turn implements AutoCloseable {
        private boolean held;

        private Turn(boolean held) {
            this.held = held;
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
