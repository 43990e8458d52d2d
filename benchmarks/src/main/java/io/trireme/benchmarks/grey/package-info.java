/** Measures what clients see when one of three servers half fails. */
package io.trireme.benchmarks.grey;
