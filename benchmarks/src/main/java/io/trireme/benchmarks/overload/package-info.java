/**
 * Measurements of servers with a heap of 1 GiB at their limits: a full store, a full heap, many
 * objects, many CRDs, and one tenant's flood. Each phase has a cluster of its own.
 */
package io.trireme.benchmarks.overload;
