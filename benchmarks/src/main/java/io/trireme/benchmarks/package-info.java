/**
 * The launcher of {@code benchmarks/run}, the times of commands, and what all benchmarks use to
 * report.
 */
package io.trireme.benchmarks;
