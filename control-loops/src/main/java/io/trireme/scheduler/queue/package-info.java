/**
 * The queue of pending pods. A pod is active, backing off, unschedulable, gated or in flight, and
 * every move costs at most a logarithm of the queue's size. The scheduling thread owns the queue
 * and applies cluster events between scheduling cycles, so no event can be missed during a cycle.
 */
package io.trireme.scheduler.queue;
