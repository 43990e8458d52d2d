/**
 * Clients that write and read counters in ConfigMaps and record the results, and the checks of that
 * history. {@code RegisterHistory} is pure; {@code Workload} has one virtual thread per client.
 *
 * <p>Each counter has one writer. It always writes a larger number than before, with the
 * resourceVersion that it replaces as a precondition. So a value only grows, whatever a write's
 * outcome, and linearizability reduces to real-time bounds on what a read may return.
 */
package io.trireme.chaos.history;
