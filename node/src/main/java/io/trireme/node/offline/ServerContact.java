package io.trireme.node.offline;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** The agent's progress from undecided, perhaps through offline, to online. It never goes back. */
final class ServerContact {
    private final CountDownLatch decided = new CountDownLatch(1);
    private final CountDownLatch online = new CountDownLatch(1);

    void goOffline() {
        decided.countDown();
    }

    void goOnline() {
        online.countDown();
        decided.countDown();
    }

    boolean isOffline() {
        return decided.getCount() == 0 && online.getCount() > 0;
    }

    /** Waits for the decision, and returns whether the saved state applies. */
    boolean awaitIsOffline() throws InterruptedException {
        decided.await();
        return isOffline();
    }

    boolean awaitOnline(Duration limit) throws InterruptedException {
        return online.await(limit.toNanos(), TimeUnit.NANOSECONDS);
    }
}
