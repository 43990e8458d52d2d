package io.trireme.store.watch;

import io.trireme.store.health.Health;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;

/** The latest {@link Health}. Threads that react to symptoms sleep here while there are none. */
public final class HealthFeed {
    private volatile Health health;
    private final Queue<Thread> sleepers = new ConcurrentLinkedQueue<>();

    public HealthFeed(Health first) {
        this.health = first;
    }

    /** Never blocks. */
    public Health current() {
        return health;
    }

    /**
     * Wakes each sleeper directly. With a lock or a latch, a virtual thread that gets no carrier
     * would hold up the others.
     */
    public void publish(Health next) {
        health = next;
        if (!next.unhealthy().isEmpty()) {
            sleepers.forEach(LockSupport::unpark);
        }
    }

    /** Blocks while all members are healthy. */
    public void awaitSymptom() throws InterruptedException {
        sleepers.add(Thread.currentThread());
        try {
            while (health.unhealthy().isEmpty()) {
                LockSupport.park(this);
                if (Thread.interrupted()) {
                    throw new InterruptedException();
                }
            }
        } finally {
            sleepers.remove(Thread.currentThread());
        }
    }
}
