/**
 * Watches over a store's events, shared by all store implementations, and the feed of its members'
 * health.
 *
 * <p>Each member has one {@link io.trireme.store.watch.WatchHub} with a ring buffer of recent
 * events. A watch is a cursor: it reads the ring, or the rows if it has fallen behind. The apply
 * thread publishes events and never waits for a watch. Each watch is polled by its reader's thread.
 * Invariant: an event is written to the rows before it is published.
 */
package io.trireme.store.watch;
