/**
 * {@code trireme check}: starts a client pod and a server pod on each node, and runs probes in the
 * client. Each node has a virtual thread. {@code FailureCauses} and {@code Link} are pure.
 *
 * <p>A check that depends on a failed one is skipped, so that a fault is reported where it is.
 * Every wait has a limit. A run removes what it created, also after SIGINT or SIGTERM.
 */
package io.trireme.operations.check;
