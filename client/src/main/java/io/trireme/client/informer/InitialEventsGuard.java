package io.trireme.client.informer;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Ends a watch whose server does not know initial events, and so never marks their end. A large
 * collection may take many periods, as long as it grows in each.
 */
final class InitialEventsGuard {
    /** Less growth in a period counts as ordinary creates. */
    static final int GROWTH_MIN = 500;

    private final Duration period;
    private final CountDownLatch finished = new CountDownLatch(1);
    private volatile int objects;
    private volatile boolean gaveUp;

    /** Used only by the guarding thread. */
    private int objectsAtLastCheck;

    InitialEventsGuard(Duration period) {
        this.period = period;
    }

    /** Blocks until {@link #finish}, or until it has closed the watch. */
    void run(Runnable closeWatch) {
        try {
            while (!finished.await(period.toNanos(), TimeUnit.NANOSECONDS)) {
                if (!checkGrowth()) {
                    gaveUp = true;
                    closeWatch.run();
                    return;
                }
            }
        } catch (InterruptedException _) {
            closeWatch.run();
        }
    }

    boolean checkGrowth() {
        int before = objectsAtLastCheck;
        objectsAtLastCheck = objects;
        return objectsAtLastCheck - before >= GROWTH_MIN;
    }

    /** Records the size of the collection so far. */
    void received(int count) {
        objects = count;
    }

    void finish() {
        finished.countDown();
    }

    boolean gaveUp() {
        return gaveUp;
    }
}
