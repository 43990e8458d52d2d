package io.trireme.store.watch;

import io.trireme.store.health.Health;

import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;

/**
 * The results of the health probes: the latest {@link Health}, and each peer's responses. Threads
 * that react to symptoms sleep here while there are none.
 */
public final class HealthFeed {
    private volatile Health health;
    private final Queue<Thread> sleepers = new ConcurrentLinkedQueue<>();

    private final Map<String, Long> responses = new ConcurrentHashMap<>();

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

    public void responded(String peer) {
        responses.merge(peer, 1L, Long::sum);
    }

    /** The number of probes to which a peer has responded. It grows four times a second. */
    public long responses(String peer) {
        return responses.getOrDefault(peer, 0L);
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
