package io.trireme.election;

import io.fabric8.kubernetes.api.model.coordination.v1.Lease;

import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * What other threads tell the elector's. Of each kind only the latest is kept, so it never grows
 * while that thread is busy.
 */
final class Notices {
    /** The Lease as a watch showed it; empty when it was deleted. */
    private record Sight(Optional<Lease> lease) {}

    private Optional<Sight> sight = Optional.empty();
    private Optional<String> ended = Optional.empty();
    private Optional<String> silent = Optional.empty();
    private Optional<String> unhealthy = Optional.empty();
    private boolean resigning;
    private boolean closing;

    synchronized void seen(Optional<Lease> lease) {
        sight = Optional.of(new Sight(lease));
        notifyAll();
    }

    /** The holder of this identity has ended. */
    synchronized void ended(String identity) {
        ended = Optional.of(identity);
        notifyAll();
    }

    /** The holder of this identity has stopped responding. */
    synchronized void silent(String identity) {
        silent = Optional.of(identity);
        notifyAll();
    }

    synchronized void unhealthy(String identity) {
        unhealthy = Optional.of(identity);
        notifyAll();
    }

    /** Another candidate shall lead. */
    synchronized void resign() {
        resigning = true;
        notifyAll();
    }

    synchronized void close() {
        closing = true;
        notifyAll();
    }

    /**
     * Passes on what was told since the last time; waits for it, if need be until a time, or not at
     * all if that is over.
     */
    synchronized void passTo(LeaseElection election, long waitUntil) throws InterruptedException {
        long left = waitUntil - System.nanoTime();
        while (nothing() && left > 0) {
            TimeUnit.NANOSECONDS.timedWait(this, left);
            left = waitUntil - System.nanoTime();
        }
        long now = System.nanoTime();
        // Before the sight, so that a renewal that arrived meanwhile cancels the report.
        silent.ifPresent(identity -> election.silent(identity, now));
        unhealthy.ifPresent(identity -> election.unhealthy(identity, now));
        sight.ifPresent(one -> election.seen(one.lease(), now));
        ended.ifPresent(identity -> election.ended(identity, now));
        sight = Optional.empty();
        ended = Optional.empty();
        silent = Optional.empty();
        unhealthy = Optional.empty();
        if (resigning) {
            election.resign();
            resigning = false;
        }
        if (closing) {
            election.close();
            closing = false;
        }
    }

    private boolean nothing() {
        return sight.isEmpty()
                && ended.isEmpty()
                && silent.isEmpty()
                && unhealthy.isEmpty()
                && !resigning
                && !closing;
    }
}
