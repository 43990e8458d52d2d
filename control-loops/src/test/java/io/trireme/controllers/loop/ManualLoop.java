package io.trireme.controllers.loop;

import io.trireme.client.queue.Reconciler;

import java.time.Instant;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Runs a controller on the test's thread, with its timers on the term's clock. */
public final class ManualLoop<K> {
    private final Reconciler<K> reconciler;
    private final InstantSource clock;
    private final Map<K, Instant> due = new LinkedHashMap<>();

    @SuppressWarnings("unchecked") // The test knows the controller's type of key.
    public ManualLoop(ControlLoop loop, LeaderTerm term) {
        this.reconciler = ((QueueLoop<K>) loop).reconciler(term);
        this.clock = term.steady();
    }

    /** Reconciles a key, as an event for it would. */
    public void wake(K key) throws InterruptedException {
        due.remove(key);
        reconciler.reconcile(key).ifPresent(delay -> due.put(key, clock.instant().plus(delay)));
    }

    public void runDueTimers() throws InterruptedException {
        for (K key : List.copyOf(due.keySet())) {
            if (!due.get(key).isAfter(clock.instant())) {
                wake(key);
            }
        }
    }
}
