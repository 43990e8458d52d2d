package io.trireme.store.ratis.leader;

import io.trireme.store.watch.ChangeSignal;

import java.util.concurrent.atomic.AtomicLong;

/** Wakes who waits for another leader. */
public final class LeaderSignal {
    private final ChangeSignal changed = new ChangeSignal();
    private final AtomicLong changes = new AtomicLong();

    /** A count of changes seen, for {@link #await}. */
    public long changes() {
        return changes.get();
    }

    public void signal() {
        changes.incrementAndGet();
        changed.signalAll();
    }

    /** Waits until there was another change than those seen, or the time is over. */
    public void await(long seen, long limitNanos) throws InterruptedException {
        var _ = changed.await(() -> changes() != seen, limitNanos);
    }
}
