package io.trireme.client.queue;

import java.time.Duration;
import java.util.Optional;

/** A function that moves the object of one key towards its desired state. */
@FunctionalInterface
public interface Reconciler<K> {
    /**
     * Reconciles one key, and is called repeatedly. Any exception requeues the key with backoff.
     *
     * @return the delay after which to reconcile again without a change, if any
     */
    Optional<Duration> reconcile(K key) throws InterruptedException;
}
