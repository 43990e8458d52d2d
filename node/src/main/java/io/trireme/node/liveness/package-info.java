/**
 * Peer liveness: the agent finds dead nodes itself, so that the proxy and the DNS server avoid them
 * within seconds, also without a control plane.
 *
 * <p>{@code FailureDetector} and {@code Ring} are the pure core. {@code PeerLiveness} is the shell;
 * its one platform thread owns the detector and the sockets. {@code SuspicionReporter} and {@code
 * ControlPlaneCheck} call the API on virtual threads of their own.
 *
 * <p>Only this agent's own probes lead to a suspicion. Addresses come from Node objects, never from
 * a datagram.
 */
package io.trireme.node.liveness;
