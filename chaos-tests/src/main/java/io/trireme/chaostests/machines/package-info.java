/**
 * Servers on simulated machines, each started with {@code trireme server}, and faults of a
 * machine's process, network, disk, fsync and clock.
 *
 * <p>With {@code Network.LOOPBACK} all servers share the host's loopback, which needs no
 * privileges. With {@code Network.NAMESPACES} each has a network namespace, which needs root. They
 * then reach only each other, over a bridge in one more namespace, and clients reach them through a
 * relay on loopback.
 */
package io.trireme.chaostests.machines;
