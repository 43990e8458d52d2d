package io.trireme.store.watch;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;

/**
 * A condition variable without a lock. The waiters of a lock or a latch wake each other in turn, so
 * one virtual thread without a carrier holds up all behind it. Here the signal wakes each of them.
 */
public final class ChangeSignal {
    private final AtomicReference<CompletableFuture<Void>> next =
            new AtomicReference<>(new CompletableFuture<>());

    /** Call it after the change. It never blocks. */
    public void signalAll() {
        next.getAndSet(new CompletableFuture<>()).complete(null);
    }

    /** Waits for a condition on volatile state, and returns false if the time ends first. */
    public boolean await(BooleanSupplier condition, long limitNanos) throws InterruptedException {
        long start = System.nanoTime();
        // Take the future before the check, or a change between the two would be missed.
        for (var change = next.get(); !condition.getAsBoolean(); change = next.get()) {
            try {
                change.get(limitNanos - (System.nanoTime() - start), TimeUnit.NANOSECONDS);
            } catch (TimeoutException _) {
                return condition.getAsBoolean();
            } catch (ExecutionException e) {
                throw new IllegalStateException("a signal never fails", e);
            }
        }
        return true;
    }
}
