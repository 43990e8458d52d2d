package io.trireme.election;

import io.trireme.client.Fence;

/** Starts and stops the work of a leader. Called from the elector's thread, one call at a time. */
public interface LeadershipListener {
    /**
     * Called when a term begins. It must start its work on other threads and return immediately,
     * because renewals wait for it. If it throws, the term is {@link #stopped} and the lease is
     * released.
     *
     * @param fence must accompany every write of this term
     */
    void started(Fence fence);

    /**
     * Called when the term is over. It returns once the term's work has stopped. That may take any
     * time, but late writes are rejected. Do not exit the process here: that is unnecessary, and it
     * keeps a closed elector from releasing its lease.
     */
    void stopped();

    /**
     * Returns whether work could start now, for example because caches have loaded. The candidate
     * acquires the lease only then; a running term is not affected. It must not block.
     */
    default boolean isReady() {
        return true;
    }
}
