package io.trireme.chaos.targets;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** A delay of each sync of one disk, from its creation until it is released. */
final class SyncDelay {
    private final Duration delay;
    private final CompletableFuture<Boolean> reached = new CompletableFuture<>();
    private final CompletableFuture<Boolean> released = new CompletableFuture<>();

    SyncDelay(Duration delay) {
        this.delay = delay;
    }

    /**
     * Holds up the disk's thread before a sync, and returns whether the power was cut meanwhile.
     */
    boolean hold() {
        reached.complete(true);
        return await(released, delay);
    }

    /** Returns whether a sync arrived in time. */
    boolean awaitSync(Duration timeout) {
        return await(reached, timeout);
    }

    void release(boolean powerCut) {
        released.complete(powerCut);
    }

    private static boolean await(CompletableFuture<Boolean> event, Duration timeout) {
        return event.copy()
                .completeOnTimeout(false, timeout.toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }
}
