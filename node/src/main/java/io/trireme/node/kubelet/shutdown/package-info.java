/**
 * Graceful node shutdown: a logind inhibitor lock delays the machine's shutdown while one thread
 * terminates the pods. Nothing here runs when only the agent stops.
 */
package io.trireme.node.kubelet.shutdown;
