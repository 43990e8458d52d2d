/**
 * Finds free ports for servers that share a machine: local clusters, tests and benchmarks. Its
 * state is process-wide. It starts no threads and depends only on {@code java.net}.
 */
package io.trireme.common.ports;
