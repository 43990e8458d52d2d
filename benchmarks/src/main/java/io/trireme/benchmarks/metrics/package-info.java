/** The CPU time and memory that the metrics server costs a server, and the age of its values. */
package io.trireme.benchmarks.metrics;
