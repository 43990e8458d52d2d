/**
 * Work queues and the reconcile loops that drain them. {@code QueueState} is the pure logic, {@code
 * WorkQueue} adds the lock, and {@code ReconcileLoop} adds the virtual worker threads, which stop
 * when it is closed. At most one worker processes a key at a time. A key added while it is being
 * processed is queued again, so no change is lost.
 */
package io.trireme.client.queue;
