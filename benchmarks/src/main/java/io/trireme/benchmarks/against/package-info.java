/**
 * Two builds of Trireme under the same load at the same time. {@code Ratio} and {@code
 * Measurements} are pure. The main thread drives everything, and hands each step to one thread for
 * each build.
 */
package io.trireme.benchmarks.against;
