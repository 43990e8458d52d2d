/**
 * The scenario framework: a workload and probes that run throughout, faults with their measured
 * outages, and the checks of the history afterwards.
 *
 * <p>A scenario runs on one thread, which an interrupt stops. Each client and probe has a virtual
 * thread that ends with the scenario. Every fault is registered for cleanup before it is injected.
 * {@code Measurements} and {@code HistoryChecks} have no clock and do no I/O.
 */
package io.trireme.chaos.scenario;
