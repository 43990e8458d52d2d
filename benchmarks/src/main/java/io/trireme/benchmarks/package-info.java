/**
 * Benchmarks of the whole system, on processes that {@code ./trireme up} starts, and of the store
 * alone. {@code Measurement} is pure; the other classes are main classes or their helpers. See
 * {@code benchmarks/run}.
 */
package io.trireme.benchmarks;
