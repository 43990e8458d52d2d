/** The speed of the scheduler's decisions on one thread, without an API server. */
package io.trireme.benchmarks.decisions;
