/**
 * API Priority and Fairness (KEP-1040): assigns each request to a priority level, and runs, queues
 * or rejects it there.
 *
 * <p>{@link io.trireme.apiserver.flowcontrol.FlowControl} is the entry point. {@code FlowConfig},
 * {@code QueueSet}, {@code SeatAllocation} and {@code WorkEstimator} are pure. {@code
 * PriorityLevel} adds the lock and the clock, and blocks the request's own virtual thread. This
 * package starts no thread: the server supplies new configurations and triggers rebalancing.
 */
package io.trireme.apiserver.flowcontrol;
