/**
 * A real cluster for tests and benchmarks, and the real kubectl. {@code ./trireme up} starts the
 * processes in a temporary directory and on free ports, so several clusters can run at once. This
 * package uses only the programs' command line, files and output.
 *
 * <p>Every method blocks and has a timeout. A cluster that was not closed is stopped when the JVM
 * exits.
 */
package io.trireme.chaostests.cluster;
