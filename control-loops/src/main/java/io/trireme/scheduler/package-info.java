/**
 * The scheduler's shell: informers, leader election, threads and API writes around the decisions of
 * {@code core}. {@link io.trireme.scheduler.Scheduler} is the entry point.
 *
 * <p>One virtual thread per server keeps the cache and the queue current, and decides during a term
 * as leader. It never waits for the API server: bindings and status updates run on threads of the
 * term, with its fence.
 */
package io.trireme.scheduler;
