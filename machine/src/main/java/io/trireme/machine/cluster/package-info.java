/**
 * A local cluster for development and tests: its directory, processes and kubeconfig. All state
 * that outlives a command is a file in that directory, so later commands find the same cluster.
 * This package starts no threads.
 */
package io.trireme.machine.cluster;
