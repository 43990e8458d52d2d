package io.trireme.store.ratis.statemachine;

import io.trireme.store.watch.ChangeSignal;

import java.util.concurrent.atomic.AtomicLong;

/** How far something has come, to wait for: an entry, a revision. Grows only. */
public final class RisingNumber {
    private final ChangeSignal advanced = new ChangeSignal();
    private final AtomicLong value = new AtomicLong(-1);

    public long value() {
        return value.get();
    }

    void advance(long reached) {
        if (value.getAndAccumulate(reached, Math::max) < reached) {
            advanced.signalAll();
        }
    }

    /** Waits until so far; false when the time is over. */
    public boolean await(long wanted, long limitNanos) throws InterruptedException {
        return value() >= wanted || advanced.await(() -> value() >= wanted, limitNanos);
    }
}
