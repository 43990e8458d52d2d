/** A closed-loop load generator for any kind of call, and its latency measurements. */
package io.trireme.benchmarks.load;
