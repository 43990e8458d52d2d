/**
 * The client of the container runtime (CRI v1, gRPC over a Unix socket). Calls block the caller's
 * thread, and each has a deadline, so a hanging runtime cannot hold a thread for ever.
 */
package io.trireme.node.cri;
