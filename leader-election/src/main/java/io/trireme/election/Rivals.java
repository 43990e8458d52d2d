package io.trireme.election;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;

/**
 * Hints about the other candidates and their liveness. They affect only the timing of a takeover.
 * Even with wrong hints, the Lease determines the leader and the fence rejects stale writes.
 */
public interface Rivals {
    /**
     * No hints: the candidate waits for a held lease to expire and acquires a free one immediately.
     */
    Rivals UNKNOWN =
            new Rivals() {
                @Override
                public Duration holdBack(String lastHolder) {
                    return Duration.ZERO;
                }

                @Override
                public void awaitEnd(String holder) throws InterruptedException {
                    new CountDownLatch(1).await();
                }
            };

    /**
     * Returns how long to delay acquiring a free lease, so that several leases spread over the
     * servers. After {@link #awaitEnd}, the delay starts when a consistent read of the Lease has
     * succeeded. This method is called before each step and must not block.
     *
     * @param lastHolder the name of the previous holder, which is unlikely to acquire it again;
     *     empty if there was none
     */
    Duration holdBack(String lastHolder);

    /**
     * Blocks until the holder's process is known to have exited, possibly forever. A silent, slow
     * or partitioned holder may be alive and must not be reported as dead. Runs on its own thread,
     * which is interrupted when the holder changes.
     *
     * @param holder the holder's name, without its term's suffix
     */
    void awaitEnd(String holder) throws InterruptedException;

    /**
     * Blocks until the holder has stopped responding, by default forever. The candidate then takes
     * the lease once it has seen no renewal for two retry periods; a renewal cancels the report.
     * The holder may still be at work, so implement this only if all of its writes are fenced.
     *
     * <p>It runs like {@link #awaitEnd}, and is called again after each report. It should not
     * report the same silence twice.
     *
     * @param holder the holder's name, without its term's suffix
     */
    default void awaitSilence(String holder) throws InterruptedException {
        new CountDownLatch(1).await();
    }

    /**
     * Like {@link #awaitSilence}, for a holder that responds and is known to be unhealthy. It may
     * report the same holder repeatedly, with pauses.
     */
    default void awaitUnhealthy(String holder) throws InterruptedException {
        new CountDownLatch(1).await();
    }

    /**
     * Returns whether this candidate should leave the lease to healthier ones. It then ends its
     * term and begins no other. It is called before each step and must not block.
     */
    default boolean shouldYield() {
        return false;
    }
}
