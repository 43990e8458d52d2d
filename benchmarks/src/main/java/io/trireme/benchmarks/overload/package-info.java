/**
 * Servers at their limits: a full heap, one tenant's flood, and a retry storm. Each phase has a
 * cluster of its own.
 */
package io.trireme.benchmarks.overload;
